name: boki
duration: 20ms
warmup: 5ms
check: on
cluster: { engines: 1, storages: 1, sequencers: 1, workersPerEngine: 8 }
boki: { localCut: 300us, globalCut: 300us, metalogReplicas: 1, userlogReplicas: 1, indexReplicas: 1 }
workload:
  - { name: writers, arrival: { poisson: { rate: 4k/s } } }
variants:
  - { name: fast }
  - { name: slow, set: { boki.globalCut: 1ms } }
