name: register
system: register
duration: 100ms
warmup: 20ms
settings: { copies: 3, patience: 20ms }
workload:
  - { name: users, arrival: { poisson: { rate: 2k/s } }, mix: { read: 90%, write: 10% } }
faults:
  - { at: 50ms, for: 10ms, partition: copy-2 }
