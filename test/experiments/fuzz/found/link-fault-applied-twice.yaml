# Boki L1. An append never completed. A link fault acted twice on a message whose sender and receiver were both on both
# sides of the fault.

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
