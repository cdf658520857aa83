name: flights
system: flights
duration: 100ms
warmup: 20ms
check: on
settings: { log: corfu, corfuChains: 2, servers: 3 }
workload:
  - { name: travellers, arrival: { poisson: { rate: 1k/s } }, mix: { book: 30%, free: 50%, freeStale: 20% } }
