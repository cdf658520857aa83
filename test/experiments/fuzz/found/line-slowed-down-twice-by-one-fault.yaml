# L1: every operation completes, and no process gives up.
#
# L1, at 2016.220 ms: append of worker-1.2, begun at 1.202685 s, has no result
#
# Found by `bokisim fuzz --seed 33`, run 21574: 8 faults, 87 operations, 11 nodes; made small: 1 fault, 2 operations, 8
# nodes.
# It has been put right: `bokisim run` and the name of this file finds nothing any more. Times are in nanoseconds, from the
# moment the cluster is up.

case:
  seed: 2
  cluster: { engines: 2, storages: 5, sequencers: 1 }
  boki: { metalogReplicas: 1, userlogReplicas: 5, indexReplicas: 2, operationTimeoutNanos: 60000000000 }
  network: { bitsPerSecond: 10000000000 }
  costs: true
  calls:
    - atNanos: 0
      logBook: 1
      operations:
        - { op: append, tags: [] }
        - { op: append, tags: [] }
  faults:
    timed:
      - number: 3
        atNanos: 0
        forNanos: 5311000
        fault:
          kind: link
          of: { names: [ storage-5, engine-2 ] }
          to: { part: nodes }
          bothWays: true
          rule: { slowdown: 10000 }
    repeated: []
  healNanos: 6220000
