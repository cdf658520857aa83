name: settling
summary: A warm-up that is found, on a log that one engine asks
duration: 100ms
warmup: auto
cluster: { engines: 1, storages: 1, sequencers: 1, workersPerEngine: 8 }
boki: { metalogReplicas: 1, userlogReplicas: 1, indexReplicas: 1 }
workload:
  - { name: writers, arrival: { closedLoop: { clients: 2, think: 500us } } }
