# Follows the manual of 0.13.0 for times that were measured on Lambda with 512 MiB.
name: measured-at-512
system: lambda
application: ../imported/app.yaml
variables: { transport: 0 }
warmup: 1s
duration: 5s
replications: 1
lambda: { memoryPerCoreSize: 512MiB }
instances: { memory: 128MiB }
workload: [{ name: users, arrival: { poisson: { rate: 20/s } } }]
