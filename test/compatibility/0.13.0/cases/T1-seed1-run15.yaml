# T1: reads return no trimmed record, and a trim removes no other record.
#
# T1, at 10.328 ms: readPrev from 0000000100000018 in LogBook 1, on engine 1, returned nothing; at metalog position 25
# the correct result is 0000000100000018
# It also violates H2, R1, R2.
#
# Found by `bokisim fuzz --seed 1 --mutation readPrevStrict`, run 15: 2 faults, 153 operations, 10 nodes; shrunk to 2
# faults, 153 operations, 10 nodes.
# Replay it by passing this file to `bokisim run`. Times are in nanoseconds since the deployment came up.

format: bokisim-case-2
case:
  system: boki
  seed: 892932229
  mutation: readPrevStrict
  shuffleTies: true
  population: { engines: 2, storages: 3, sequencers: 3, spareEngines: 1, spareStorages: 0, spareSequencers: 1 }
  settings:
    {
      offlineBackups: true,
      indexRebuild: false,
      syncAtViewEnd: true,
      restartCutDelayNanos: 0,
      retransmitBackoffMax: 16,
      localCutNanos: 16000,
      globalCutNanos: 26000,
      metalogReplicas: 3,
      userlogReplicas: 2,
      indexReplicas: 2,
      physicalLogs: 1,
      sealTailEntries: 2,
      maxLiveRecords: 20,
      flushIntervalNanos: 439000,
      engineCache: true,
      propagateAuxData: true,
      journal: false,
      blockingReadLimitNanos: 7907000,
      sequencerThreads: 1,
      connectionsPerPeer: 8,
      remoteIndexShare: 0
    }
  network:
    {
      latency: { kind: exponential, mean: 60000, floor: 20000 },
      zookeeperDelay: { kind: uniform, low: 50000, high: 3000000 }
    }
  requests:
    - atNanos: 16205000
      logBook: 3
      operations:
        - { op: readNextBlock, tag: 1, at: start }
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [ 1 ] }
        - op: invoke
          operations:
            - { op: readPrev, tag: 1, at: { back: 3 } }
            - { op: checkTail, tag: 0 }
            - { op: sleep, nanos: 84000 }
        - { op: readPrev, tag: 1, at: { back: 1, plus: 1 } }
        - { op: append, tags: [] }
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [ 1 ] }
    - atNanos: 19877000
      logBook: 3
      operations:
        - { op: append, tags: [ 1 ] }
        - { op: setAuxData, at: { back: 0 } }
        - { op: append, tags: [ 1 ] }
        - { op: readPrev, tag: 1, at: { back: 0 } }
        - { op: append, tags: [] }
        - { op: append, tags: [ 1 ] }
        - { op: readNext, tag: 0, at: { back: 2, plus: -1 } }
        - { op: checkTail, tag: 0 }
        - { op: trim, tag: 1, at: { back: 8 } }
        - op: invoke
          operations:
            - { op: setAuxData, at: { back: 0 } }
    - atNanos: 14039000
      logBook: 3
      operations:
        - op: invoke
          operations:
            - { op: setAuxData, at: { back: 0 } }
        - op: invoke
          operations:
            - { op: readNextBlock, tag: 0, at: { back: 3, plus: 1 } }
            - { op: readNext, tag: 1, at: start }
            - { op: readNextBlock, tag: 1, at: { back: 1, plus: -1 } }
            - { op: sleep, nanos: 7000 }
        - { op: append, tags: [ 1 ] }
        - { op: readNextBlock, tag: 0, at: { back: 2, plus: 1 } }
        - { op: append, tags: [ 1 ] }
        - op: invoke
          operations:
            - { op: append, tags: [] }
            - { op: readNext, tag: 1, at: start }
    - atNanos: 8307000
      logBook: 1
      operations:
        - { op: append, tags: [ 1 ] }
        - { op: readNext, tag: 1, at: { back: 12 } }
        - { op: readNextBlock, tag: 1, at: { back: 5 } }
        - { op: append, tags: [ 1 ] }
        - { op: readNext, tag: 0, at: { back: 0 } }
        - { op: append, tags: [ 1 ] }
        - { op: setAuxData, at: { back: 0 } }
        - op: invoke
          operations:
            - { op: readNextBlock, tag: 0, at: { back: 0 } }
            - { op: readNext, tag: 1, at: { back: 3, plus: 1 } }
        - { op: trim, tag: 0, at: { back: 1, plus: -1 } }
    - atNanos: 16427000
      logBook: 2
      operations:
        - { op: sleep, nanos: 39000 }
        - { op: readNext, tag: 0, at: end }
        - { op: setAuxData, at: { back: 4 } }
        - { op: append, tags: [ 1 ] }
        - { op: readPrev, tag: 1, at: { back: 0 } }
        - { op: readPrev, tag: 0, at: { back: 12 } }
        - { op: append, tags: [ 1 ] }
        - { op: readNext, tag: 0, at: end }
        - op: invoke
          operations:
            - { op: checkTail, tag: 1 }
            - { op: readNext, tag: 0, at: { back: 0 } }
    - atNanos: 13801000
      logBook: 1
      operations:
        - { op: readNext, tag: 0, at: start }
        - { op: readNextBlock, tag: 1, at: { back: 0 } }
        - { op: readPrev, tag: 1, at: { back: 8 } }
        - { op: checkTail, tag: 1 }
        - { op: readNextBlock, tag: 1, at: { back: 9 } }
        - { op: sleep, nanos: 223000 }
        - { op: readPrev, tag: 1, at: { back: 0 } }
        - { op: append, tags: [] }
        - { op: readPrev, tag: 0, at: { back: 7 } }
        - op: invoke
          operations:
            - { op: readPrev, tag: 0, at: { back: 0, plus: 1 } }
    - atNanos: 1764000
      logBook: 1
      operations:
        - { op: readPrev, tag: 0, at: { back: 0 } }
        - { op: append, tags: [ 1 ] }
        - { op: sleep, nanos: 14000 }
        - { op: append, tags: [ 1 ] }
        - { op: readNextBlock, tag: 0, at: start }
        - { op: readNextBlock, tag: 0, at: { back: 2, plus: 1 } }
        - { op: append, tags: [] }
        - { op: append, tags: [] }
        - { op: readPrev, tag: 1, at: { back: 0 } }
        - { op: readNextBlock, tag: 1, at: { back: 6 } }
    - atNanos: 1286000
      logBook: 2
      operations:
        - { op: readNextBlock, tag: 0, at: end }
        - { op: append, tags: [ 1 ] }
        - { op: setAuxData, at: { back: 1 } }
        - { op: readNext, tag: 1, at: { back: 0 } }
        - { op: sleep, nanos: 6000 }
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [ 1 ] }
        - { op: sleep, nanos: 303000 }
        - { op: append, tags: [ 1 ] }
        - { op: readNextBlock, tag: 0, at: { back: 0 } }
    - atNanos: 25302000
      logBook: 2
      operations:
        - { op: trim, tag: 1, at: { back: 8 } }
        - { op: append, tags: [ 1 ] }
        - { op: readNextBlock, tag: 0, at: { back: 3 } }
        - { op: setAuxData, at: { back: 7 } }
        - { op: append, tags: [] }
        - { op: readPrev, tag: 1, at: { back: 0 } }
        - { op: readNextBlock, tag: 0, at: { back: 2 } }
        - op: invoke
          operations:
            - { op: append, tags: [] }
            - { op: setAuxData, at: { back: 0 } }
        - { op: append, tags: [] }
    - atNanos: 16033000
      logBook: 1
      operations:
        - op: invoke
          operations: [ { op: checkTail, tag: 1 } ]
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [] }
        - { op: readNext, tag: 1, at: start }
        - { op: readPrev, tag: 0, at: { back: 0 } }
        - { op: checkTail, tag: 0 }
        - { op: append, tags: [ 1 ] }
        - { op: trim, tag: 0, at: end }
        - { op: trim, tag: 1, at: end }
        - { op: readNext, tag: 1, at: { back: 0 } }
    - atNanos: 6506000
      logBook: 2
      operations:
        - op: invoke
          operations:
            - { op: append, tags: [] }
            - { op: sleep, nanos: 69000 }
        - { op: append, tags: [ 1 ] }
        - { op: readNext, tag: 0, at: end }
        - { op: checkTail, tag: 0 }
        - { op: readNext, tag: 1, at: end }
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [] }
        - { op: append, tags: [ 1 ] }
        - { op: setAuxData, at: { back: 0 } }
    - atNanos: 15123000
      logBook: 1
      operations:
        - { op: readNextBlock, tag: 0, at: { back: 12 } }
        - { op: readNextBlock, tag: 0, at: { back: 4 } }
        - { op: append, tags: [ 1 ] }
        - { op: readPrev, tag: 1, at: { back: 8 } }
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [] }
        - { op: append, tags: [ 1 ] }
        - { op: checkTail, tag: 0 }
        - { op: append, tags: [ 1 ] }
        - { op: readNextBlock, tag: 1, at: { back: 0 } }
    - atNanos: 27317000
      logBook: 2
      operations:
        - { op: readPrev, tag: 1, at: { back: 7 } }
        - { op: append, tags: [] }
        - { op: readNextBlock, tag: 0, at: { back: 1, plus: -1 } }
        - op: invoke
          operations:
            - { op: readNext, tag: 0, at: start }
            - { op: readNext, tag: 1, at: { back: 0 } }
            - { op: append, tags: [ 1 ] }
            - { op: append, tags: [] }
        - { op: append, tags: [ 1 ] }
        - { op: readNext, tag: 1, at: { back: 0 } }
        - { op: append, tags: [ 1 ] }
    - atNanos: 2524000
      logBook: 3
      operations:
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [ 1 ] }
        - { op: readNext, tag: 0, at: { back: 0 } }
        - { op: append, tags: [] }
        - { op: sleep, nanos: 94000 }
        - { op: setAuxData, at: { back: 7 } }
        - { op: append, tags: [ 1 ] }
        - { op: readNext, tag: 0, at: { back: 1, plus: 1 } }
        - { op: append, tags: [] }
        - { op: sleep, nanos: 40000 }
    - atNanos: 1881000
      logBook: 1
      operations:
        - { op: readNext, tag: 0, at: { back: 0 } }
        - { op: readNextBlock, tag: 1, at: start }
        - { op: readPrev, tag: 1, at: { back: 0, plus: -1 } }
        - { op: readPrev, tag: 1, at: { back: 6 } }
        - { op: append, tags: [] }
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [] }
        - { op: append, tags: [] }
        - { op: readNext, tag: 0, at: { back: 0 } }
        - { op: append, tags: [] }
    - atNanos: 10056000
      logBook: 1
      operations:
        - { op: readNext, tag: 1, at: { back: 7 } }
        - { op: readNextBlock, tag: 1, at: { back: 3, plus: 1 } }
        - { op: readPrev, tag: 0, at: { back: 0 } }
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [] }
        - { op: append, tags: [] }
        - op: invoke
          operations:
            - { op: append, tags: [ 1 ] }
            - { op: setAuxData, at: { back: 4 } }
            - { op: sleep, nanos: 6000 }
        - { op: append, tags: [ 1 ] }
    - atNanos: 16874000
      logBook: 1
      operations:
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [ 1 ] }
        - op: invoke
          operations: [ { op: readPrev, tag: 0, at: start }, { op: checkTail, tag: 0 } ]
  faults:
    timed:
      - number: 0
        atNanos: 21140000
        forNanos: 16067000
        fault:
          kind: link
          of: { names: [ sequencer-2, sequencer-4, engine-2 ] }
          to: { part: nodes }
          bothWays: false
          rule: { duplicateShare: 0.5 }
      - number: 1
        atNanos: 23087000
        forNanos: 7576000
        fault:
          kind: partition
          shape: oneWay
          of: { names: [ engine-1 ] }
          from: { part: nodes }
  healNanos: 47548000
  startUpNanos: 73000000
expected: { version: 0.13.0, digest: 6ebc4ce4d2c2e8c3, failures: [ H2, R1, R2, T1 ] }
