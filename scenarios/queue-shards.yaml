# yaml-language-server: $schema=./scenario.schema.json
#
# How many shards does a queue need for 32 consumers?
#
# Each shard is a FIFO queue, and consumers that share one must read each other's pops from the log. A single
# shard orders all messages but has the most contention. With one shard per consumer there is no contention.
# `producerInterval` is in nanoseconds.
name: queue-shards
summary: BokiQueue with 32 consumers and 1 to 32 shards
system: nightcore-boki
application: apps/queues.yaml
warmup: 300ms
duration: 1s
cluster: { nodes: 4 }
nightcore: { balancing: roundRobin, callTimeout: 0s }
boki: { localCut: 300us, globalCut: 300us, engineCache: on, propagateAuxData: on }
variables: { producerInterval: 10000000 }
workload:
  - { name: producers, arrival: { closedLoop: { clients: 32 } }, mix: boki-producers }
  - { name: consumers, arrival: { closedLoop: { clients: 32 } }, mix: boki-consumers }
sweep: { path: variables.shards, values: [1, 4, 16, 32] }
expect: [push.failed = 0]
