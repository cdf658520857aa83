# The run exceeded its event limit, because a timer on a fast clock expired without any delay.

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
