# yaml-language-server: $schema=../scenario.schema.json
#
# The set-up of workflow-operations in version 0.22, with one workload, which does not prepare the item. A command
# uses it if its overrides fit only this set-up (docs/reference/compatibility.md).
name: workflow-operations
summary: Latency of a read, write, conditional write and invoke on BokiFlow, Beldi and a baseline
system: nightcore-boki
application: ../apps/operations.yaml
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
