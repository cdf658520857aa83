# Boki I1. A restarted engine accepted ZooKeeper's messages to its previous incarnation, and acted as a member although
# it had lost its index.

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
