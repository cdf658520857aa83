# An append in Boki. The primary orders the record once both storage nodes have reported it, and commits the cut
# after the first of two acknowledgements.

format: bokisim-case-2
case:
  system: boki
  seed: 1
  population: { engines: 1, storages: 2, sequencers: 3 }
  settings: { indexReplicas: 1, userlogReplicas: 2 }
  network: { latency: { kind: constant, value: 30000 }, zookeeperDelay: { kind: constant, value: 100000 } }
  requests:
    - { atNanos: 0, logBook: 1, operations: [{ op: append, tags: [7] }] }
