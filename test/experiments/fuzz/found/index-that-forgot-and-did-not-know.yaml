# I1: an index at a metalog position holds the records of all entries before it and no others.
#
# I1, at 6.444 ms: the index of engine 1 for log 1 is at metalog position 2, before which 2 records are ordered; it has
# indexed 2
#
# Found by `bokisim fuzz --seed 77`, run 7394: 5 faults, 158 operations, 10 nodes; made small: 2 faults, 2 operations, 5
# nodes.
# It has been put right: `bokisim run` and the name of this file finds nothing any more. Times are in nanoseconds, from the
# moment the cluster is up.

case:
  seed: 2
  shuffleTies: true
  cluster: { engines: 2, storages: 2, sequencers: 1 }
  boki: { indexReplicas: 2, userlogReplicas: 2, metalogReplicas: 1 }
  network: { latency: { kind: constant, value: 60000 } }
  calls:
    - atNanos: 1000
      logBook: 1
      operations:
        - { op: append, tags: [] }
        - { op: append, tags: [] }
  faults:
    timed:
      - number: 0
        atNanos: 5474000
        forNanos: 0
        fault:
          kind: crash
          of: { names: [engine-1] }
          wholeHost: true
      - number: 1
        atNanos: 5711000
        forNanos: 0
        fault:
          kind: crash
          of: { names: [storage-2] }
          wholeHost: true
          disk: kept
  healNanos: 6772000
