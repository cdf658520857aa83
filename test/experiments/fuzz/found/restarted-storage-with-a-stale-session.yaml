# Boki D1. A restarted storage node accepted ZooKeeper's messages to its previous incarnation, and acted as a member
# although it had lost an acknowledged record.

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
