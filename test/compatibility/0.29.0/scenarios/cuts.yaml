name: cuts
warmup: 20ms
duration: 60ms
replications: 2
cluster: { engines: 2 }
boki: { globalCut: 1ms }
workload: [{ name: writers, arrival: { poisson: { rate: 1k/s } }, mix: { append: 100% } }]
variants:
  - { name: fast, set: { boki.globalCut: 200us } }
  - { name: slow }
