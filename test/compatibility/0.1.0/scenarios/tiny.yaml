name: tiny
duration: 10ms
warmup: 2ms
cluster: { engines: 1, storages: 1, sequencers: 1, workersPerEngine: 8 }
boki: { localCut: 300us, globalCut: 300us, metalogReplicas: 1, userlogReplicas: 1, indexReplicas: 1 }
workload:
  - { name: writers, arrival: { closedLoop: { clients: 8 } } }
