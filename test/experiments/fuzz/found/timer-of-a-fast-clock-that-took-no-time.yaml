# exception: no role reaches a state that its author held to be impossible.
#
# exception, at 4.369 ms: the run has more than 200000 events (simulation.ts:226)
#
# Found by `bokisim fuzz --seed 34`, run 11017: 4 faults, 58 operations, 12 nodes; made small: 1 fault, 5 operations, 6
# nodes.
# It has been put right: `bokisim run` and the name of this file finds nothing any more. Times are in nanoseconds, from the
# moment the cluster is up.

case:
  seed: 2
  cluster: { engines: 2, storages: 1 }
  boki:
    {
      localCutNanos: 78000,
      globalCutNanos: 61000,
      userlogReplicas: 1,
      indexReplicas: 2,
      blockingReadLimitNanos: 968000
    }
  network: { latency: { kind: exponential, mean: 150000 } }
  calls:
    - atNanos: 978000
      logBook: 1
      operations:
        - { op: append, tags: [] }
        - { op: append, tags: [] }
        - { op: append, tags: [] }
        - { op: readNextBlock, tag: 1, at: { back: 0 } }
    - atNanos: 1006000
      logBook: 1
      operations:
        - { op: append, tags: [] }
  faults:
    timed: []
    repeated:
      - number: 3
        fromNanos: 206000
        everyNanos: { kind: exponential, mean: 846000 }
        lengthNanos: { kind: exponential, mean: 9305000 }
        fault:
          kind: clock
          of: { names: [ engine-2 ] }
          offsetNanos: -196000
          driftPpm: 400000
  healNanos: 6879000
