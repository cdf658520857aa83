# D1: an acknowledged record is readable, unchanged, from every storage node that was to keep it and has not failed.
#
# D1, at 25.721 ms: no storage node has 0000000100000000, where record 0 of engine 1 (LogBook 2, tags [2, 3, 4], data
# 38654705664) was acknowledged
# D1, at 25.721 ms: no storage node has 0000000100000001, where record 1 of engine 1 (LogBook 2, tags [2], data
# 38654705665) was acknowledged
# D1, at 25.721 ms: no storage node has 0000000100000002, where record 2 of engine 1 (LogBook 1, tags [2, 3], data
# 34359738368) was acknowledged
#
# Found by `bokisim fuzz --seed 77`, run 3773: 10 faults, 89 operations, 6 nodes; made small: 4 faults, 3 operations, 3
# nodes.
# It has been put right: `bokisim run` and the name of this file finds nothing any more. Times are in nanoseconds, from the
# moment the cluster is up.

case:
  seed: 745002038
  cluster: { engines: 1, storages: 1, sequencers: 1, spareEngines: 0, spareStorages: 0, spareSequencers: 0 }
  boki:
    {
      metalogReplicas: 1,
      userlogReplicas: 1,
      indexReplicas: 1,
      sealTailEntries: 2,
      journal: true,
      sequencerThreads: 1,
      connectionsPerPeer: 8,
      remoteIndexShare: 0
    }
  network: { zookeeperDelay: { kind: constant, value: 300000 } }
  calls:
    - atNanos: 1957000
      logBook: 1
      operations:
        - { op: append, tags: [ 2, 3 ] }
    - atNanos: 1659000
      logBook: 2
      operations:
        - op: all
          operations:
            - { op: append, tags: [ 2, 3, 4 ] }
            - { op: append, tags: [ 2 ] }
  reconfigurations: [ { atNanos: 2798000 }, { atNanos: 5660000 }, { atNanos: 11021000 } ]
  faults:
    timed:
      - number: 3
        atNanos: 4702000
        forNanos: 43921000
        fault:
          kind: crash
          of: { names: [ storage-1 ] }
          wholeHost: true
          disk: kept
  healNanos: 13721000
