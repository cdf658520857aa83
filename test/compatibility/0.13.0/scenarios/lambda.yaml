name: lambda
system: lambda
application: resize.app.yaml
warmup: 1s
duration: 5s
replications: 1
lambda: { memoryPerCoreSize: 1GiB }
workload: [{ name: users, arrival: { poisson: { rate: 20/s } } }]
