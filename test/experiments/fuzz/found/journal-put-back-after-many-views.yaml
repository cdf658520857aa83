# D1: an acknowledged record is readable, unchanged, from every storage node that was to keep it and has not failed.
#
# D1, at 24.355 ms: no storage node has 0000000100000000, where record 0 of engine 1 (LogBook 1, tags [], data
# 42949672960) was acknowledged
# D1, at 24.355 ms: no storage node has 0000000100000001, where record 1 of engine 1 (LogBook 1, tags [], data
# 38654705664) was acknowledged
# D1, at 24.355 ms: no storage node has 0000000100000002, where record 2 of engine 1 (LogBook 1, tags [], data
# 42949672961) was acknowledged
#
# Found by `bokisim fuzz --seed 34`, run 17251: 7 faults, 110 operations, 12 nodes; made small: 4 faults, 3 operations,
# 4 nodes.
# It has been put right: `bokisim run` and the name of this file finds nothing any more. Times are in nanoseconds, from the
# moment the cluster is up.

case:
  seed: 2
  cluster: { engines: 1, storages: 1, sequencers: 2 }
  boki: { userlogReplicas: 1, indexReplicas: 1, sealTailEntries: 2, journal: true, metalogReplicas: 2 }
  network: { zookeeperDelay: { kind: constant, value: 300000 } }
  calls:
    - atNanos: 0
      logBook: 1
      operations:
        - { op: append, tags: [] }
    - atNanos: 0
      logBook: 1
      operations:
        - { op: append, tags: [] }
        - { op: append, tags: [] }
  reconfigurations: [ { atNanos: 98000 }, { atNanos: 8939000 } ]
  faults:
    timed:
      - number: 2
        atNanos: 4269000
        forNanos: 0
        fault:
          kind: crash
          of: { names: [ sequencer-1 ] }
          wholeHost: true
      - number: 4
        atNanos: 7894000
        forNanos: 3534000
        fault:
          kind: crash
          of: { names: [ storage-1 ] }
          wholeHost: true
          disk: kept
  healNanos: 12355000
