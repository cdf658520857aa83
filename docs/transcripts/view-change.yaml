# A seal with a view change. The primary crashes after it has sent a cut to the backups, but before it has committed
# the cut. It restarts without its state. The backups report the cut at the seal, so the append succeeds.

format: bokisim-case-2
case:
  system: boki
  seed: 1
  population: { engines: 1, storages: 1, sequencers: 3 }
  settings: { indexReplicas: 1, userlogReplicas: 1 }
  network: { latency: { kind: constant, value: 30000 }, zookeeperDelay: { kind: constant, value: 100000 } }
  requests:
    - { atNanos: 0, logBook: 1, operations: [{ op: append, tags: [7] }] }
  faults:
    timed:
      - { number: 0, atNanos: 300000, fault: { kind: crash, of: { names: [sequencer-1] } } }
  healNanos: 1000000
