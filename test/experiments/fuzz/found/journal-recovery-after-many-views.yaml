# Boki D1. A storage node was down during four quick view changes. No sequencer still had the metalog that it needed to
# recover its journal, so acknowledged records were lost.

case:
  seed: 2
  cluster: { engines: 1, storages: 1, sequencers: 2 }
  boki: { userlogReplicas: 1, indexReplicas: 1, sealTailEntries: 2, journal: true, metalogReplicas: 2 }
  network: { zookeeperDelay: { kind: constant, value: 300000 } }
  calls:
    - atNanos: 0
      logBook: 1
      operations:
        - { op: append, tags: [] }
    - atNanos: 0
      logBook: 1
      operations:
        - { op: append, tags: [] }
        - { op: append, tags: [] }
  reconfigurations: [ { atNanos: 98000 }, { atNanos: 8939000 } ]
  faults:
    timed:
      - number: 2
        atNanos: 4269000
        forNanos: 0
        fault:
          kind: crash
          of: { names: [ sequencer-1 ] }
          wholeHost: true
      - number: 4
        atNanos: 7894000
        forNanos: 3534000
        fault:
          kind: crash
          of: { names: [ storage-1 ] }
          wholeHost: true
          disk: kept
  healNanos: 12355000
