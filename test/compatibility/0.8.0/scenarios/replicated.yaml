name: replicated
system: replicated-kv
duration: 100ms
warmup: 20ms
check: on
settings: { servers: 3, copies: 2 }
workload:
  - { name: users, arrival: { poisson: { rate: 1k/s } }, mix: { put: 50%, get: 50% } }
variants:
  - { name: on Raft, set: { settings.log: raft } }
  - { name: on Erwin, set: { settings.log: erwin, settings.erwinCopies: 2 } }
