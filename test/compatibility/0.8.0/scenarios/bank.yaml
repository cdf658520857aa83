name: bank
system: nightcore-boki
application: apps/bank.yaml
duration: 200ms
warmup: 20ms
boki: { engineCache: on, propagateAuxData: on }
workload: [{ name: customers, arrival: { poisson: { rate: 200/s } } }]
