# The controller waited forever for a failed sequencer that the operator had listed.


format: bokisim-case-2
case:
  system: boki
  seed: 832093518
  population: { engines: 1, storages: 1, sequencers: 5 }
  settings: { userlogReplicas: 1, indexReplicas: 1 }
  network: { zookeeperDelay: { kind: uniform, low: 50000, high: 3000000 } }
  faults:
    timed:
      - atNanos: 0
        fault:
          kind: crash
          of: { names: [ sequencer-1 ] }
          wholeHost: true
        number: 0
  staysDown: [ sequencer-1 ]
  reconfigurations:
    - { atNanos: 0, sequencers: [ 4, 5, 1 ] }
  startUpNanos: 87000000
