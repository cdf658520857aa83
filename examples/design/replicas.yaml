name: replicas
duration: 400ms
warmup: 100ms
cluster: { engines: 2, workersPerEngine: 16 }
boki: { localCut: 300us, globalCut: 300us, journal: on }
workload:
  - { name: users, arrival: { poisson: { rate: 2k/s } }, mix: { append: 100% } }
faults:
  - { at: 0s, disk: { of: storage-3, slow: 20x } }
variants:
  - { name: Boki }
  - { name: Majority, set: { design: majority } }
