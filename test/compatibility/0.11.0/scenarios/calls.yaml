name: calls
system: lambda
application: ../imported/app.yaml
replications: 1
workload: [{ name: day, arrival: { file: calls.csv.gz } }]
instances: { coldStart: 400ms, memory: 512MiB, scaling: { keepAlive: 1min } }
