# Boki D1. After a power loss, three acknowledged records counted as lost while they were only in the journal of a
# storage node that had not recovered them yet.

case:
  seed: 745002038
  cluster: { engines: 1, storages: 1, sequencers: 1, spareEngines: 0, spareStorages: 0, spareSequencers: 0 }
  boki:
    {
      metalogReplicas: 1,
      userlogReplicas: 1,
      indexReplicas: 1,
      sealTailEntries: 2,
      journal: true,
      sequencerThreads: 1,
      connectionsPerPeer: 8,
      remoteIndexShare: 0
    }
  network: { zookeeperDelay: { kind: constant, value: 300000 } }
  calls:
    - atNanos: 1957000
      logBook: 1
      operations:
        - { op: append, tags: [ 2, 3 ] }
    - atNanos: 1659000
      logBook: 2
      operations:
        - op: all
          operations:
            - { op: append, tags: [ 2, 3, 4 ] }
            - { op: append, tags: [ 2 ] }
  reconfigurations: [ { atNanos: 2798000 }, { atNanos: 5660000 }, { atNanos: 11021000 } ]
  faults:
    timed:
      - number: 3
        atNanos: 4702000
        forNanos: 43921000
        fault:
          kind: crash
          of: { names: [ storage-1 ] }
          wholeHost: true
          disk: kept
  healNanos: 13721000
