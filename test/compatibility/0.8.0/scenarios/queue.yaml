name: queue
system: boki-queue
duration: 100ms
warmup: 20ms
check: on
workload:
  - { name: users, arrival: { closedLoop: { clients: 2 } } }
