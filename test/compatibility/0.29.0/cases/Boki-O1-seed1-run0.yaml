# O1: all nodes assign a record the same seqnum, and records and seqnums correspond one to one.
#
# O1, at 15.016 ms: the storage of node 3 ordered record 20 of engine 1; expected record 19 next
# The design "fastest" waives these invariants, so they are never checked: A3, D1.every.
#
# Found by `bokisim fuzz scenarios/design.yaml --seed 1 --set design=fastest --set boki.localCut=100us --set
# boki.globalCut=100us --variant Boki --load programs/designs.mts`, run 0, variant "Boki": 6 faults, 181 operations, 8
# nodes; shrunk to 0 faults, 39 operations, 8 nodes.
# Replay it by passing this file to `bokisim run`. Times are in nanoseconds since the deployment came up.

format: bokisim-case-2
case:
  system: boki
  seed: 2
  costs: true
  population: { engines: 2, storages: 3, sequencers: 3, spareEngines: 0, spareStorages: 0, spareSequencers: 0 }
  settings:
    {
      offlineBackups: true,
      indexRebuild: true,
      syncAtViewEnd: true,
      restartCutDelayNanos: 0,
      retransmitBackoffMax: 16,
      localCutNanos: 100000,
      globalCutNanos: 100000,
      engineCache: false,
      propagateAuxData: false,
      metalogReplicas: 3,
      userlogReplicas: 3,
      indexReplicas: 2
    }
  network:
    latency:
      kind: mixture
      weights: [ 0.994, 0.006 ]
      parts: [ { kind: lognormal, median: 30000, sigma: 0.16 }, { kind: lognormal, median: 250000, sigma: 0.5 } ]
    zookeeperDelay: { kind: lognormal, median: 900000, sigma: 0.6 }
    bitsPerSecond: 10000000000
  requests:
    - atNanos: 11188000
      logBook: 1
      operations:
        - { op: append, tags: [ 1 ] }
        - { op: checkTail, tag: 1 }
        - { op: readNext, tag: 0, at: { back: 1, plus: 1 } }
        - { op: append, tags: [ 2, 3 ] }
        - { op: append, tags: [ 1, 3 ] }
    - { atNanos: 8056000, logBook: 2, operations: [] }
    - { atNanos: 5293000, logBook: 2, operations: [] }
    - atNanos: 11627000
      logBook: 2
      operations:
        - { op: append, tags: [ 3 ] }
    - atNanos: 12426000
      logBook: 2
      operations:
        - op: all
          operations:
            - { op: readNext, tag: 3, at: { back: 3, plus: -1 } }
        - { op: readNextBlock, tag: 2, at: { back: 0 } }
        - { op: trim, tag: 2, at: end }
        - { op: append, tags: [ 3 ] }
        - { op: readNextBlock, tag: 0, at: start }
        - { op: append, tags: [ 1, 2, 3 ] }
        - { op: append, tags: [] }
        - { op: append, tags: [] }
        - { op: append, tags: [ 1, 3 ] }
    - atNanos: 956000
      logBook: 2
      operations:
        - { op: checkTail, tag: 2 }
        - { op: readNext, tag: 3, at: { back: 0 } }
        - { op: append, tags: [ 1, 2, 3 ] }
        - { op: readNext, tag: 2, at: { back: 0 } }
        - { op: append, tags: [] }
        - { op: readNextBlock, tag: 2, at: { back: 0 } }
        - { op: readPrev, tag: 1, at: { back: 0 } }
        - { op: append, tags: [ 2, 3 ] }
        - { op: append, tags: [ 1, 3 ] }
        - { op: readPrev, tag: 2, at: { back: 0 } }
        - { op: append, tags: [ 1, 2, 3 ] }
        - { op: readNext, tag: 1, at: { back: 0, plus: 1 } }
        - op: all
          operations:
            - { op: append, tags: [ 3 ] }
            - { op: trim, tag: 0, at: { back: 1 } }
    - atNanos: 6033000
      logBook: 2
      operations:
        - { op: append, tags: [ 3 ] }
        - { op: append, tags: [ 1, 2, 3 ] }
        - { op: readNext, tag: 3, at: { back: 1 } }
        - { op: append, tags: [ 1 ] }
        - { op: readPrev, tag: 1, at: { back: 7 } }
        - { op: readNextBlock, tag: 3, at: { back: 0 } }
        - op: all
          operations:
            - { op: append, tags: [ 1, 2 ] }
            - { op: append, tags: [ 1, 2, 3 ] }
        - { op: append, tags: [ 2 ] }
        - { op: append, tags: [] }
  healNanos: 15533000
  startUpNanos: 55000000
  design: fastest
expected: { version: 0.29.0, digest: 616f4647fea146ca, failures: [ O1 ], program: 88be15fe5217c59b }
