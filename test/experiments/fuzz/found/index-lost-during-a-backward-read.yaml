# Boki L1. A backward read over 27 views never completed. It restarted whenever it reached an engine that had lost the
# index, instead of trying the next replica of that index.

case:
  seed: 350062070
  shuffleTies: true
  cluster: { engines: 3, storages: 2, sequencers: 1, spareEngines: 2, spareStorages: 0, spareSequencers: 2 }
  boki:
    {
      localCutNanos: 44000,
      globalCutNanos: 29000,
      metalogReplicas: 1,
      userlogReplicas: 2,
      indexReplicas: 2,
      physicalLogs: 1,
      sealTailEntries: 8,
      maxLiveRecords: 1,
      flushIntervalNanos: 2105000,
      engineCache: true,
      propagateAuxData: true,
      journal: true,
      blockingReadLimitNanos: 3209000,
      sequencerThreads: 2,
      connectionsPerPeer: 8,
      remoteIndexShare: 1,
      operationTimeoutNanos: 60000000000
    }
  network:
    {
      latency: { kind: lognormal, median: 60000, sigma: 1 },
      zookeeperDelay: { kind: constant, value: 300000 },
      bitsPerSecond: 10000000000
    }
  costs: true
  calls:
    - atNanos: 4775000
      logBook: 2
      operations:
        - { op: readNext, tag: 0, at: { back: 0, plus: 1 } }
        - { op: append, tags: [ 1, 2 ] }
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [ 1, 2 ] }
        - { op: sleep, nanos: 209000 }
        - { op: append, tags: [] }
        - { op: readPrev, tag: 0, at: { back: 3 } }
        - { op: sleep, nanos: 13000 }
        - { op: readNext, tag: 2, at: { back: 0 } }
        - { op: readPrev, tag: 0, at: { back: 8 } }
        - { op: readNext, tag: 2, at: { back: 0 } }
        - { op: append, tags: [] }
        - { op: readNextBlock, tag: 0, at: { back: 3, plus: 1 } }
    - atNanos: 113000
      logBook: 2
      operations:
        - op: all
          operations:
            - { op: append, tags: [ 1, 2 ] }
            - { op: append, tags: [] }
        - { op: append, tags: [] }
        - { op: append, tags: [] }
        - { op: readPrev, tag: 2, at: { back: 12 } }
        - { op: readPrev, tag: 2, at: { back: 9 } }
        - { op: readNext, tag: 0, at: { back: 0 } }
        - { op: append, tags: [] }
        - { op: append, tags: [ 1, 2 ] }
        - { op: append, tags: [ 1 ] }
        - { op: readPrev, tag: 1, at: { back: 5 } }
        - { op: setAuxData, at: { back: 0 } }
        - { op: sleep, nanos: 42000 }
        - { op: append, tags: [ 2 ] }
        - { op: readNextBlock, tag: 0, at: { back: 0 } }
    - atNanos: 8257000
      logBook: 3
      operations:
        - { op: append, tags: [ 2 ] }
        - { op: readNextBlock, tag: 0, at: { back: 3 } }
        - { op: readNext, tag: 2, at: { back: 0 } }
        - { op: append, tags: [] }
        - op: all
          operations:
            - { op: append, tags: [] }
            - { op: append, tags: [ 1, 2 ] }
            - { op: append, tags: [] }
            - { op: readNext, tag: 2, at: { back: 1, plus: 1 } }
            - { op: append, tags: [] }
            - { op: readNextBlock, tag: 0, at: start }
        - { op: append, tags: [ 1, 2 ] }
        - { op: append, tags: [] }
        - { op: readNext, tag: 1, at: start }
        - { op: readPrev, tag: 2, at: { back: 0 } }
        - { op: append, tags: [] }
    - atNanos: 7549000
      logBook: 3
      operations:
        - { op: append, tags: [] }
        - { op: readPrev, tag: 0, at: start }
        - { op: append, tags: [] }
        - { op: append, tags: [ 1, 2 ] }
        - { op: setAuxData, at: { back: 2 } }
        - { op: readPrev, tag: 2, at: { back: 0 } }
        - { op: readNextBlock, tag: 0, at: { back: 0, plus: -1 } }
        - { op: readNext, tag: 1, at: { back: 1, plus: 1 } }
        - { op: readNextBlock, tag: 1, at: start }
        - { op: readNext, tag: 1, at: { back: 0 } }
        - { op: sleep, nanos: 2110000 }
        - { op: readNext, tag: 0, at: { back: 0 } }
        - { op: readNext, tag: 0, at: { back: 0, plus: 1 } }
        - { op: append, tags: [] }
        - { op: readPrev, tag: 0, at: { back: 0 } }
  reconfigurations: [ { atNanos: 2536000 } ]
  faults:
    timed:
      - number: 0
        atNanos: 2189000
        forNanos: 3024000
        fault:
          kind: link
          of: { names: [ engine-1 ] }
          to: { names: [ sequencer-2, engine-1 ] }
          bothWays: true
          rule: { slowdown: 1000 }
    repeated:
      - number: 1
        fromNanos: 6290000
        everyNanos: { kind: constant, value: 736000 }
        lengthNanos: { kind: constant, value: 80000 }
        fault:
          kind: crash
          of: { names: [ engine-1 ] }
          wholeHost: true
  healNanos: 98162000
