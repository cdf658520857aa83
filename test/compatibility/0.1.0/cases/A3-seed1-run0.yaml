# A3: a cut orders only records that every storage node of their shard holds without a gap.
#
# A3, at 12.894 ms: entry 13 of log 1 orders records 3 to 3 of engine 3, but storage node 3 does not hold record 3
#
# Found by `bokisim fuzz first.yaml --seed 1 --mutation cutUsesMax --calm`, run 0: 0 faults, 169 operations, 9 nodes;
# made small: 0 faults, 29 operations, 9 nodes.
# Replay it with `bokisim run` and the name of this file. Times are in nanoseconds, from the moment the cluster is up.

case:
  seed: 58691126
  mutation: cutUsesMax
  cluster: { engines: 3, storages: 3, sequencers: 3, spareEngines: 0, spareStorages: 0, spareSequencers: 0 }
  boki:
    {
      indexReplicas: 3,
      userlogReplicas: 3,
      metalogReplicas: 3,
      repairIntervalNanos: 60000000000,
      readRetryNanos: 60000000000,
      operationTimeoutNanos: 60000000000,
      sealTailEntries: 1000
    }
  network:
    latency:
      kind: mixture
      weights: [ 0.9998, 0.0002 ]
      parts: [ { kind: lognormal, median: 45000, sigma: 0.35 }, { kind: lognormal, median: 1000000, sigma: 0.8 } ]
    zookeeperDelay: { kind: lognormal, median: 1000000, sigma: 0.6 }
    bitsPerSecond: 10000000000
  costs: true
  calls:
    - atNanos: 11188000
      logBook: 1
      operations:
        - { op: checkTail, tag: 1 }
        - { op: readNext, tag: 0, at: { back: 1, plus: 1 } }
        - { op: append, tags: [ 2, 3 ] }
        - { op: append, tags: [ 1, 3 ] }
        - { op: readNext, tag: 0, at: end }
        - { op: append, tags: [ 2, 3 ] }
        - { op: append, tags: [ 1 ] }
    - atNanos: 8056000
      logBook: 2
      operations:
        - { op: readPrev, tag: 2, at: { back: 2 } }
        - { op: sleep, nanos: 11000 }
        - { op: append, tags: [ 1, 2 ] }
        - { op: readNext, tag: 3, at: { back: 0 } }
        - op: all
          operations:
            - { op: readPrev, tag: 1, at: { back: 0 } }
            - { op: append, tags: [ 2, 3 ] }
            - { op: append, tags: [ 1, 2 ] }
            - { op: readPrev, tag: 0, at: start }
        - { op: append, tags: [] }
        - { op: readNextBlock, tag: 2, at: start }
        - { op: trim, tag: 1, at: { back: 1, plus: 1 } }
        - { op: append, tags: [ 1, 2, 3 ] }
        - { op: readPrev, tag: 0, at: { back: 0 } }
    - atNanos: 5293000
      logBook: 2
      operations:
        - op: all
          operations:
            - { op: readNext, tag: 3, at: { back: 0 } }
            - { op: append, tags: [ 1 ] }
        - { op: readPrev, tag: 3, at: { back: 1 } }
        - { op: append, tags: [ 1, 2, 3 ] }
        - { op: readNextBlock, tag: 1, at: { back: 0, plus: -1 } }
        - { op: append, tags: [ 1, 2 ] }
    - atNanos: 11627000
      logBook: 2
      operations:
        - { op: readPrev, tag: 0, at: { back: 11 } }
        - { op: readNext, tag: 2, at: { back: 10 } }
        - { op: append, tags: [] }
        - { op: append, tags: [ 1, 2, 3 ] }
expected: { version: 0.1.0, digest: 93f3a3a8c543b689, failures: [ A3 ] }
