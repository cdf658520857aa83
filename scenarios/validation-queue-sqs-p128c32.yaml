# yaml-language-server: $schema=./scenario.schema.json
#
# A validation point (docs/results/validation.md). No constant or mechanism was tuned on it, and none may be.
# The set-up is that of queues-compared, at the load of this measurement.
#
# The measurement is from the authors' artifact, https://github.com/ut-osa/boki-benchmarks.
name: validation-queue-sqs-p128c32
summary: "Validation point: SQS with 128 producers and 32 consumers"
system: nightcore-boki
application: apps/queues.yaml
seed: 1
warmup: 500ms
duration: 2s
replications: 4
cluster: { nodes: 8, coresPerNode: 8 }
nightcore:
  engineThreads: 4
  gatewayThreads: 2
  balancing: roundRobin
  callTimeout: 0s
  goSlotsPerThread: 2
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
  storageAuxCacheSize: 4096MiB
workload:
  - name: producers
    arrival: { closedLoop: { clients: 32 } }
    mix: boki-producers
  - name: consumers
    arrival: { closedLoop: { clients: 128 } }
    mix: boki-consumers
clockError: { delivery: 1.5ms }
variants:
  - name: SQS 4:1
    set:
      workload.producers.arrival.closedLoop.clients: 128
      workload.producers.mix: sqs-producers
      workload.consumers.arrival.closedLoop.clients: 32
      workload.consumers.mix: sqs-consumers
      variables: { producerInterval: 24160000 }
      measured: { push.p50: 6.335ms, push.p99: 83.502ms, delivery.p50: 39.779ms, delivery.p99: 304.952ms }
