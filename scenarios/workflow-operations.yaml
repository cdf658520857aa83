# yaml-language-server: $schema=./scenario.schema.json
#
# This scenario measures the latency that exactly-once execution adds to a read, a write, a conditional write
# and an invoke, as on slide 52 of the Boki talk.
#
# One workflow times the four operations at light load, on the machines of published-movie. BokiFlow logs each
# step in the shared log, and Beldi logs it in DynamoDB. The unsafe baseline logs nothing, so its latencies
# are those of DynamoDB and of an internal call.
#
# As in the artifact, all requests use one item. Beldi logs an item's writes in a chain of rows, and the workload
# `before` gives that chain 20 rows. Our guesses: the load, and that the slide shows a conditional write that succeeds.
name: workflow-operations
summary: Latency of a read, write, conditional write and invoke on BokiFlow, Beldi and a baseline
system: nightcore-boki
application: apps/operations.yaml
warmup: 500ms
duration: 12s
cluster: { nodes: 8, coresPerNode: 8, dynamodbTableLimits: on }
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
measuredFile: ../data/talks/workflow-operations.csv
workload:
  - { name: callers, arrival: { poisson: { rate: 100/s } }, mix: all }
  - { name: before, arrival: { closedLoop: { clients: 1 } }, mix: before, stop: 1us }
variants:
  - { name: BokiFlow, set: { workflows.library: bokiflow } }
  - { name: Beldi, set: { workflows.library: beldi } }
  - { name: unsafe baseline, set: { workflows.library: unsafe } }
expect:
  - request.failed = 0
