name: theatre
system: nightcore-boki
application: apps/theatre.yaml
duration: 200ms
warmup: 20ms
workload: [{ name: visitors, arrival: { poisson: { rate: 200/s } } }]
