# Boki L1. An append never completed, because a storage node did not restart its repair timer when its journal had
# synced the record.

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
