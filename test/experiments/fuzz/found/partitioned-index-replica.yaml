# Boki L3, reported wrongly. An index replica that a partition kept from ZooKeeper had not created its index yet, and
# the checker counted it as lost.

format: bokisim-case-2
case:
  system: boki
  seed: 6
  population: { engines: 1, storages: 1, sequencers: 1, spareEngines: 1 }
  settings: { metalogReplicas: 1, userlogReplicas: 1, indexReplicas: 1 }
  requests:
    - atNanos: 46201411
      logBook: 1
      operations: [ { op: readPrev, tag: 1, at: start } ]
    - atNanos: 62935138
      logBook: 1
      operations:
        - { op: append, tags: [] }
        - { op: trim, tag: 0, at: { back: 0 } }
  faults:
    timed:
      - number: 2
        atNanos: 0
        forNanos: 89344000
        fault:
          kind: partition
          shape: oneWay
          of: { names: [ engine-1 ] }
          from: { names: [ zookeeper ] }
  healNanos: 90000000
  startUpNanos: 55000000
