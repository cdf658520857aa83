# Boki S1, L1 and I1. A restarted sequencer accepted ZooKeeper's messages to its previous incarnation, and reported an
# empty metalog to a seal. Committed entries were lost, and three roles aborted.

case:
  seed: 1
  cluster: { engines: 1, storages: 1 }
  boki: { metalogReplicas: 2, userlogReplicas: 1, indexReplicas: 1 }
  calls:
    - atNanos: 0
      logBook: 1
      operations:
        - { op: append, tags: [] }
    - atNanos: 0
      logBook: 1
      operations:
        - { op: append, tags: [] }
  faults:
    timed:
      - number: 1
        atNanos: 1000
        forNanos: 43824000
        fault:
          kind: partition
          shape: symmetric
          of: { names: [sequencer-1, sequencer-2] }
          from: { names: [zookeeper] }
      - number: 3
        atNanos: 9611000
        forNanos: 0
        fault:
          kind: crash
          of: { names: [sequencer-2] }
          wholeHost: true
  healNanos: 31898000
