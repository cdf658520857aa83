# yaml-language-server: $schema=./scenario.schema.json
#
# This scenario measures the latency that exactly-once execution adds to a read, a write, a conditional write
# and an invoke.
#
# One workflow times the four operations at light load, on the machines of published-movie. BokiFlow logs each
# step in the shared log, and Beldi logs it in DynamoDB. The unsafe baseline logs nothing, so its latencies
# are those of DynamoDB and of an internal call.
#
# Every workflow first creates an item, so `request` also includes that write. Beldi logs an item's writes in
# a chain of rows. Here each chain has one row, which is Beldi's best case.
#
# We have no published figure for single operations. The libraries and DynamoDB were calibrated on whole
# workflows (docs/results/validation.md).
name: workflow-operations
summary: Latency of a read, write, conditional write and invoke on BokiFlow, Beldi and a baseline
system: nightcore-boki
application: apps/operations.yaml
warmup: 500ms
duration: 10s
cluster: { nodes: 8, coresPerNode: 8 }
nightcore: { engineThreads: 4, gatewayThreads: 2, balancing: roundRobin }
log: { storages: 3, sequencers: 3 }
boki:
  localCut: 300us
  globalCut: 300us
  metalogReplicas: 3
  userlogReplicas: 3
  indexReplicas: 8
  storageThreads: 2
  sequencerThreads: 2
  engineCache: on
  propagateAuxData: on
workload:
  - { name: callers, arrival: { poisson: { rate: 100/s } } }
variants:
  - { name: BokiFlow, set: { workflows.library: bokiflow } }
  - { name: Beldi, set: { workflows.library: beldi } }
  - { name: unsafe baseline, set: { workflows.library: unsafe } }
expect:
  - request.failed = 0
