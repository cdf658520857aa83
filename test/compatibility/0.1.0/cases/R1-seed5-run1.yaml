# R1: a read shows the log as of the position it returns, which is not before the one it came with.
#
# R1, at 4.793 ms: readPrev from 000000010000000b in LogBook 1, on engine 1, returns 000000010000000a; as of metalog
# position 8 it is 000000010000000b
# R1, at 5.027 ms: readPrev from 000000010000000e in LogBook 1 with tag 1, on engine 2, returns 000000010000000d; as of
# metalog position 9 it is 000000010000000e
# R1, at 5.345 ms: readPrev from 0000000100000012 in LogBook 1, on engine 2, returns 0000000100000011; as of metalog
# position 11 it is 0000000100000012
# It breaks H2 as well.
#
# Found by `bokisim fuzz --seed 5 --profile published --mutation readPrevStrict`, run 1: 1 fault, 200 operations, 11
# nodes; made small: 1 fault, 200 operations, 11 nodes.
# Replay it with `bokisim run` and the name of this file. Times are in nanoseconds, from the moment the cluster is up.

case:
  seed: 747935230
  mutation: readPrevStrict
  defects: [ P1, P2, P3, P4, P5, P6, P7, P8, P9, P10, P11, P12, P13, P14, P15, P16, P17, P18, P19 ]
  shuffleTies: true
  cluster: { engines: 3, storages: 3, sequencers: 3, spareEngines: 1, spareStorages: 1, spareSequencers: 0 }
  boki:
    {
      localCutNanos: 156000,
      globalCutNanos: 19000,
      metalogReplicas: 3,
      userlogReplicas: 3,
      indexReplicas: 3,
      physicalLogs: 1,
      sealTailEntries: 32,
      maxLiveRecords: 20,
      flushIntervalNanos: 307000,
      engineCache: false,
      propagateAuxData: true,
      journal: false,
      blockingReadLimitNanos: 6584000,
      sequencerThreads: 2,
      connectionsPerPeer: 0,
      remoteIndexShare: 0
    }
  network: { latency: { kind: uniform, low: 10000, high: 400000 }, zookeeperDelay: { kind: uniform, low: 50000, high: 3000000 } }
  calls:
    - atNanos: 7109000
      logBook: 1
      operations:
        - { op: append, tags: [] }
        - { op: append, tags: [ 1 ] }
        - { op: readPrev, tag: 1, at: { back: 9 } }
        - { op: readNext, tag: 1, at: { back: 5 } }
        - { op: readPrev, tag: 0, at: { back: 9 } }
        - { op: append, tags: [] }
    - atNanos: 6669000
      logBook: 1
      operations:
        - { op: readNext, tag: 0, at: { back: 0 } }
        - op: all
          operations:
            - { op: append, tags: [] }
            - { op: readNext, tag: 0, at: { back: 3 } }
            - { op: append, tags: [] }
            - { op: readNext, tag: 1, at: { back: 0, plus: 1 } }
        - { op: readPrev, tag: 1, at: { back: 1 } }
    - atNanos: 821000
      logBook: 1
      operations:
        - { op: append, tags: [ 1 ] }
        - { op: readPrev, tag: 0, at: start }
        - { op: append, tags: [ 1 ] }
        - { op: setAuxData, at: { back: 6 } }
        - { op: readPrev, tag: 0, at: { back: 4 } }
        - { op: append, tags: [ 1 ] }
    - atNanos: 666000
      logBook: 1
      operations:
        - { op: readNext, tag: 0, at: { back: 0 } }
        - { op: readNextBlock, tag: 0, at: { back: 6 } }
        - { op: readNext, tag: 0, at: { back: 0 } }
        - { op: append, tags: [] }
        - { op: readNext, tag: 1, at: end }
        - { op: append, tags: [ 1 ] }
    - atNanos: 1116000
      logBook: 1
      operations:
        - { op: append, tags: [] }
        - { op: append, tags: [ 1 ] }
        - { op: setAuxData, at: { back: 0 } }
        - { op: setAuxData, at: { back: 0 } }
        - { op: setAuxData, at: { back: 0 } }
        - { op: readPrev, tag: 0, at: { back: 0 } }
    - atNanos: 4457000
      logBook: 1
      operations:
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [ 1 ] }
        - { op: readPrev, tag: 1, at: { back: 2, plus: -1 } }
        - { op: checkTail, tag: 1 }
        - { op: readNextBlock, tag: 0, at: { back: 0 } }
        - { op: readNextBlock, tag: 0, at: { back: 7 } }
    - atNanos: 7634000
      logBook: 1
      operations:
        - { op: readNext, tag: 1, at: { back: 0, plus: 1 } }
        - { op: readNext, tag: 0, at: end }
        - { op: readPrev, tag: 1, at: { back: 0 } }
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [] }
        - { op: append, tags: [] }
    - atNanos: 2947000
      logBook: 1
      operations:
        - { op: readPrev, tag: 0, at: { back: 0 } }
        - op: all
          operations:
            - { op: append, tags: [ 1 ] }
            - { op: append, tags: [ 1 ] }
            - { op: trim, tag: 0, at: start }
            - { op: append, tags: [ 1 ] }
            - { op: checkTail, tag: 0 }
    - atNanos: 7889000
      logBook: 1
      operations:
        - { op: append, tags: [ 1 ] }
        - { op: trim, tag: 1, at: { back: 1, plus: -1 } }
        - { op: append, tags: [] }
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [ 1 ] }
        - { op: readNextBlock, tag: 1, at: { back: 2, plus: 1 } }
    - atNanos: 5619000
      logBook: 1
      operations:
        - { op: readPrev, tag: 0, at: { back: 2, plus: -1 } }
        - { op: readPrev, tag: 1, at: start }
        - { op: readPrev, tag: 1, at: { back: 3 } }
        - { op: setAuxData, at: { back: 0 } }
        - { op: append, tags: [] }
        - { op: readPrev, tag: 0, at: start }
    - atNanos: 5775000
      logBook: 1
      operations:
        - { op: readNext, tag: 1, at: { back: 0 } }
        - { op: readNextBlock, tag: 0, at: { back: 2, plus: 1 } }
        - { op: readNext, tag: 1, at: start }
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [ 1 ] }
        - { op: readNextBlock, tag: 0, at: { back: 0 } }
    - atNanos: 4145000
      logBook: 1
      operations:
        - { op: readPrev, tag: 1, at: { back: 2, plus: -1 } }
        - { op: checkTail, tag: 1 }
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [ 1 ] }
        - op: all
          operations:
            - { op: readNext, tag: 1, at: { back: 0 } }
            - { op: append, tags: [] }
    - atNanos: 5325000
      logBook: 1
      operations:
        - { op: readPrev, tag: 1, at: { back: 5 } }
        - { op: readPrev, tag: 1, at: { back: 0 } }
        - { op: readPrev, tag: 1, at: { back: 0 } }
        - { op: checkTail, tag: 0 }
        - { op: checkTail, tag: 1 }
        - { op: append, tags: [ 1 ] }
    - atNanos: 6048000
      logBook: 1
      operations:
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [ 1 ] }
        - { op: readPrev, tag: 1, at: { back: 9 } }
        - { op: readPrev, tag: 0, at: { back: 0 } }
        - op: all
          operations:
            - { op: readPrev, tag: 1, at: { back: 2, plus: 1 } }
    - atNanos: 3953000
      logBook: 1
      operations:
        - op: all
          operations:
            - { op: append, tags: [] }
            - { op: setAuxData, at: { back: 0 } }
            - { op: checkTail, tag: 0 }
            - { op: trim, tag: 0, at: { back: 0 } }
        - op: all
          operations: [ { op: readPrev, tag: 1, at: end }, { op: readPrev, tag: 0, at: end } ]
    - atNanos: 1222000
      logBook: 1
      operations:
        - { op: append, tags: [ 1 ] }
        - op: all
          operations:
            - { op: append, tags: [] }
            - { op: append, tags: [] }
            - { op: readNext, tag: 1, at: start }
            - { op: readNext, tag: 1, at: { back: 11 } }
        - { op: readPrev, tag: 0, at: { back: 1, plus: -1 } }
    - atNanos: 6590000
      logBook: 1
      operations:
        - { op: readPrev, tag: 1, at: { back: 0 } }
        - op: all
          operations:
            - { op: readNext, tag: 1, at: { back: 6 } }
            - { op: append, tags: [] }
            - { op: checkTail, tag: 0 }
            - { op: setAuxData, at: { back: 0 } }
        - { op: append, tags: [] }
    - atNanos: 8314000
      logBook: 1
      operations:
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [] }
        - { op: readNext, tag: 0, at: { back: 6 } }
        - { op: setAuxData, at: { back: 0 } }
        - { op: append, tags: [ 1 ] }
        - { op: checkTail, tag: 0 }
    - atNanos: 8683000
      logBook: 1
      operations:
        - { op: append, tags: [ 1 ] }
        - { op: readNext, tag: 1, at: { back: 0 } }
        - { op: append, tags: [ 1 ] }
        - { op: readNextBlock, tag: 1, at: { back: 7 } }
        - { op: checkTail, tag: 0 }
        - { op: readNextBlock, tag: 0, at: start }
    - atNanos: 659000
      logBook: 1
      operations:
        - { op: readNext, tag: 1, at: { back: 1, plus: 1 } }
        - { op: append, tags: [] }
        - { op: append, tags: [] }
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [ 1 ] }
        - { op: setAuxData, at: { back: 0 } }
    - atNanos: 8541000
      logBook: 1
      operations:
        - { op: readNextBlock, tag: 1, at: { back: 5 } }
        - { op: readPrev, tag: 1, at: { back: 2, plus: -1 } }
        - { op: checkTail, tag: 1 }
        - { op: append, tags: [] }
        - { op: readPrev, tag: 0, at: start }
        - op: all
          operations:
            - { op: readPrev, tag: 0, at: { back: 1, plus: -1 } }
    - atNanos: 685000
      logBook: 1
      operations:
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [ 1 ] }
        - { op: readPrev, tag: 1, at: { back: 8 } }
        - { op: append, tags: [] }
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [] }
    - atNanos: 7549000
      logBook: 1
      operations:
        - { op: checkTail, tag: 0 }
        - { op: readPrev, tag: 0, at: { back: 3, plus: 1 } }
        - { op: readNextBlock, tag: 0, at: { back: 10 } }
        - { op: readNext, tag: 0, at: { back: 2, plus: 1 } }
        - { op: readNext, tag: 0, at: { back: 6 } }
        - { op: readNext, tag: 0, at: { back: 0 } }
    - atNanos: 3073000
      logBook: 1
      operations:
        - { op: trim, tag: 1, at: { back: 0 } }
        - { op: readPrev, tag: 1, at: { back: 0 } }
        - { op: readNextBlock, tag: 1, at: { back: 0 } }
        - { op: readNext, tag: 1, at: { back: 5 } }
        - { op: append, tags: [] }
        - { op: readNext, tag: 0, at: { back: 0 } }
    - atNanos: 1425000
      logBook: 1
      operations:
        - { op: append, tags: [ 1 ] }
        - { op: readNext, tag: 1, at: { back: 11 } }
        - { op: append, tags: [] }
        - { op: append, tags: [] }
        - { op: checkTail, tag: 0 }
        - { op: readNext, tag: 0, at: { back: 11 } }
    - atNanos: 33000
      logBook: 1
      operations:
        - { op: append, tags: [] }
        - { op: checkTail, tag: 0 }
        - { op: append, tags: [] }
        - { op: append, tags: [ 1 ] }
        - { op: readNext, tag: 1, at: end }
        - { op: readNext, tag: 1, at: { back: 0 } }
    - atNanos: 6175000
      logBook: 1
      operations:
        - { op: append, tags: [ 1 ] }
        - { op: setAuxData, at: { back: 6 } }
        - { op: checkTail, tag: 0 }
        - { op: append, tags: [] }
        - { op: readNext, tag: 0, at: { back: 3, plus: -1 } }
        - { op: readNextBlock, tag: 0, at: { back: 2 } }
    - atNanos: 8420000
      logBook: 1
      operations:
        - { op: append, tags: [ 1 ] }
        - { op: readNext, tag: 1, at: { back: 6 } }
        - { op: checkTail, tag: 1 }
        - { op: readPrev, tag: 0, at: start }
        - { op: append, tags: [] }
        - { op: append, tags: [ 1 ] }
    - atNanos: 3909000
      logBook: 1
      operations:
        - { op: checkTail, tag: 0 }
        - { op: readPrev, tag: 1, at: { back: 0 } }
        - { op: append, tags: [] }
        - { op: checkTail, tag: 0 }
        - { op: readPrev, tag: 0, at: { back: 1, plus: -1 } }
        - { op: append, tags: [ 1 ] }
    - atNanos: 7353000
      logBook: 1
      operations:
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [] }
        - { op: readNext, tag: 0, at: end }
        - { op: append, tags: [ 1 ] }
        - { op: readPrev, tag: 1, at: start }
        - { op: checkTail, tag: 1 }
    - atNanos: 8722000
      logBook: 1
      operations:
        - { op: checkTail, tag: 0 }
        - { op: setAuxData, at: { back: 0 } }
        - { op: readNext, tag: 1, at: { back: 0 } }
        - { op: append, tags: [] }
        - { op: append, tags: [] }
        - { op: append, tags: [] }
    - atNanos: 8328000
      logBook: 1
      operations:
        - { op: readPrev, tag: 1, at: { back: 1 } }
        - { op: readNextBlock, tag: 1, at: end }
        - { op: checkTail, tag: 1 }
        - op: all
          operations:
            - { op: readNext, tag: 0, at: { back: 0 } }
            - { op: readNext, tag: 1, at: start }
            - { op: append, tags: [ 1 ] }
    - atNanos: 1021000
      logBook: 1
      operations:
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [] }
        - { op: readNext, tag: 1, at: { back: 3, plus: 1 } }
        - { op: readPrev, tag: 0, at: { back: 9 } }
        - { op: append, tags: [] }
    - atNanos: 2902000
      logBook: 1
      operations:
        - op: all
          operations:
            - { op: readNextBlock, tag: 0, at: { back: 5 } }
            - { op: append, tags: [ 1 ] }
  faults:
    timed:
      - number: 0
        atNanos: 1417000
        forNanos: 859000
        fault:
          kind: link
          of: { names: [ engine-1, engine-4 ] }
          to: { part: nodes }
          bothWays: true
          rule: { lossShare: 0.02 }
  healNanos: 9829000
expected: { version: 0.1.0, digest: bc720e4f48cad10c, failures: [ H2, R1 ] }
