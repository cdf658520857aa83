name: raft
system: raft
duration: 50ms
warmup: 10ms
workload:
  - { name: writers, arrival: { poisson: { rate: 2k/s } }, mix: { append: 100% } }
