# These three models are not calibrated. They compare designs, not implementations.
name: logs
system: raft
warmup: 500ms
duration: 300ms
workload:
  - { name: writers, arrival: { poisson: { rate: 5k/s } }, mix: { append: 100% } }
variants:
  - { name: Raft }
  - { name: CORFU, set: { system: corfu } }
  - { name: Scalog, set: { system: scalog } }
sweep: { path: workload.writers.arrival.poisson.rate, values: [5k/s, 20k/s, 35k/s, 50k/s] }
