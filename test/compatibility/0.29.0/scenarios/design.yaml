name: design
warmup: 20ms
duration: 60ms
replications: 1
cluster: { engines: 2 }
boki: { localCut: 2ms, globalCut: 2ms }
workload: [{ name: writers, arrival: { poisson: { rate: 1k/s } }, mix: { append: 100% } }]
variants:
  - { name: Boki }
  - { name: Eager, set: { design: eager } }
