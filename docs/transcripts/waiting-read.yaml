# A read that waits for its index. The append completes when the engine applies the cut, but the index also needs
# the record's tags from a storage node. The same call's read must see the append, so it waits for `indexData`.
# The transcript starts at the cut.

format: bokisim-case-2
case:
  system: boki
  seed: 1
  population: { engines: 1, storages: 1, sequencers: 1 }
  settings: { indexReplicas: 1, userlogReplicas: 1, metalogReplicas: 1 }
  network: { latency: { kind: constant, value: 30000 }, zookeeperDelay: { kind: constant, value: 100000 } }
  requests:
    - { atNanos: 0, logBook: 1, operations: [{ op: append, tags: [7] }, { op: readPrev, tag: 7, at: end }] }
