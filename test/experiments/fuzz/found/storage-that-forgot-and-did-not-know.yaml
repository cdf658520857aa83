# D1: an acknowledged record is readable, unchanged, from every storage node that was to keep it and has not failed.
#
# D1, at 47.448 ms: storage node 3 has no record at 0000000100000000, where record 0 of engine 1 (LogBook 1, tags [],
# data 47244640256) was acknowledged
#
# Found by `bokisim fuzz --seed 77`, run 4685: 8 faults, 115 operations, 11 nodes; made small: 2 faults, 1 operation, 6
# nodes.
# It has been put right: `bokisim run` and the name of this file finds nothing any more. Times are in nanoseconds, from the
# moment the cluster is up.

case:
  seed: 1
  cluster: { engines: 1, sequencers: 2 }
  boki: { metalogReplicas: 2, indexReplicas: 1 }
  calls:
    - atNanos: 0
      logBook: 1
      operations:
        - { op: append, tags: [] }
  faults:
    timed:
      - number: 1
        atNanos: 0
        forNanos: 32024000
        fault:
          kind: partition
          shape: oneWay
          of: { names: [sequencer-2, storage-3] }
          from: { names: [zookeeper] }
      - number: 2
        atNanos: 385000
        forNanos: 0
        fault:
          kind: crash
          of: { names: [storage-3] }
          wholeHost: true
          disk: kept
  healNanos: 35448000
