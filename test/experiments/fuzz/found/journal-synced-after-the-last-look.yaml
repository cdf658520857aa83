# L1: every operation completes, and no process gives up.
#
# L1, at 2067.052 ms: append of worker-1.2, begun at 1.201546 s, has no result
#
# Found by `bokisim fuzz --seed 77`, run 2652: 5 faults, 141 operations, 10 nodes; made small: 2 faults, 3 operations, 3
# nodes.
# It has been put right: `bokisim run` and the name of this file finds nothing any more. Times are in nanoseconds, from the
# moment the cluster is up.

case:
  seed: 42660465
  cluster: { engines: 1, storages: 1, sequencers: 1 }
  boki: { metalogReplicas: 1, userlogReplicas: 1, indexReplicas: 1, journal: true, operationTimeoutNanos: 60000000000 }
  calls:
    - atNanos: 585000
      logBook: 1
      operations:
        - { op: append, tags: [] }
        - { op: append, tags: [ 1 ] }
        - { op: append, tags: [] }
  faults:
    timed:
      - number: 0
        atNanos: 1422000
        fault:
          kind: pause
          of: { names: [ storage-1 ] }
      - number: 4
        atNanos: 2225000
        fault:
          kind: pause
          of: { names: [ sequencer-1, controller ] }
  healNanos: 57052000
