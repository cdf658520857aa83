name: logs
system: corfu
duration: 100ms
warmup: 20ms
check: on
settings: { durable: off, recordSize: 1KiB, patience: 50ms, giveUp: 5s }
workload:
  - { name: writers, arrival: { poisson: { rate: 1k/s } }, mix: { append: 100% } }
faults:
  - { at: 50ms, for: 10ms, pause: sequencer-1 }
variants:
  - { name: CORFU }
  - { name: Scalog, set: { system: scalog, settings.cutEvery: 300us, faults.0.pause: orderer-1 } }
  - { name: Raft, set: { system: raft, faults.0.pause: node-1 } }
  - { name: Erwin, set: { system: erwin, faults.0.pause: replica-1 } }
