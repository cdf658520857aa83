# yaml-language-server: $schema=./scenario.schema.json
#
# The Boki paper's comparison of BokiQueue, Pulsar and SQS. A name such as `1:4` gives the ratio of producers
# to consumers in the artifact's sample runs. `64P/256C` gives their numbers at the larger loads of slide 55 of the Boki
# talk, whose intervals are those of the artifact's scripts.
#
# Producers and consumers are long-running function calls on eight worker servers, and messages are 1 KiB.
# Pulsar's brokers run on the same servers. Its three bookies and Boki's three storage nodes have their own
# hosts.
#
# A `push` is the producer's send. A `delivery` lasts from the start of the push until a consumer has the
# message. Intervals are in nanoseconds, and include the 0.14 to 0.19 ms by which sleeps overshot in the
# measured runs. SQS's producers use longer intervals, because SQS does not accept messages from them any
# faster.
#
# The `measured` values are calibration points: the model was tuned on them (docs/results/validation.md). It was not
# tuned on those in `measuredFile`.
name: queues-compared
summary: BokiQueue, Pulsar and SQS with producers and consumers in ratios of 1:4, 1:1 and 4:1, at two sizes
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
measuredFile: ../data/talks/queues-compared.csv
workload:
  - { name: producers, arrival: { closedLoop: { clients: 32 } }, mix: boki-producers }
  - { name: consumers, arrival: { closedLoop: { clients: 128 } }, mix: boki-consumers }
# Deliveries were timed from the producer's clock to the consumer's. The published logs show these clocks
# milliseconds apart (docs/results/validation.md).
clockError: { delivery: 1.5ms }
variants:
  - name: BokiQueue 1:4
    set:
      variables: { shards: 128, producerInterval: 3137000, consumerInterval: 1160000 }
      measured: { push.p50: 884us, push.p99: 1249us, delivery.p50: 3025us, delivery.p99: 7691us }
  - name: Pulsar 1:4
    set:
      workload.producers.mix: pulsar-producers
      workload.consumers.mix: pulsar-consumers
      variables: { consumers: 128, producerInterval: 3160000 }
      measured: { push.p50: 2290us, push.p99: 3318us, delivery.p50: 6627us, delivery.p99: 30131us }
  - name: SQS 1:4
    set:
      workload.producers.mix: sqs-producers
      workload.consumers.mix: sqs-consumers
      variables: { producerInterval: 7160000 }
      measured: { push.p50: 5332us, push.p99: 45468us, delivery.p50: 5952us, delivery.p99: 50534us }
  - name: BokiQueue 1:1
    set:
      workload.producers.arrival.closedLoop.clients: 128
      variables: { shards: 128, producerInterval: 6186000, consumerInterval: 1160000 }
      measured: { push.p50: 1095us, push.p99: 1835us, delivery.p50: 4326us, delivery.p99: 11267us }
  - name: Pulsar 1:1
    set:
      workload.producers.arrival.closedLoop.clients: 128
      workload.producers.mix: pulsar-producers
      workload.consumers.mix: pulsar-consumers
      variables: { consumers: 128, producerInterval: 6160000 }
      measured: { push.p50: 2523us, push.p99: 12582us, delivery.p50: 7652us, delivery.p99: 24589us }
  - name: SQS 1:1
    set:
      workload.producers.arrival.closedLoop.clients: 128
      workload.producers.mix: sqs-producers
      workload.consumers.mix: sqs-consumers
      variables: { producerInterval: 10160000 }
      measured: { push.p50: 6004us, push.p99: 65.1ms, delivery.p50: 6867us, delivery.p99: 1320.6ms }
  - name: BokiQueue 4:1
    set:
      workload.producers.arrival.closedLoop.clients: 128
      workload.consumers.arrival.closedLoop.clients: 32
      variables: { shards: 32, producerInterval: 8181000, consumerInterval: 1160000 }
      measured: { push.p50: 900us, push.p99: 1402us, delivery.p50: 6323us, delivery.p99: 34779us }
  - name: Pulsar 4:1
    set:
      workload.producers.arrival.closedLoop.clients: 128
      workload.producers.mix: pulsar-producers
      workload.consumers.arrival.closedLoop.clients: 32
      workload.consumers.mix: pulsar-consumers
      variables: { consumers: 32, producerInterval: 8160000 }
  - name: SQS 4:1
    set:
      workload.producers.arrival.closedLoop.clients: 128
      workload.producers.mix: sqs-producers
      workload.consumers.arrival.closedLoop.clients: 32
      workload.consumers.mix: sqs-consumers
      variables: { producerInterval: 24160000 }
  - name: BokiQueue 64P/256C
    set: &l64p256c
      replications: 1
      workload.producers.arrival.closedLoop.clients: 64
      workload.consumers.arrival.closedLoop.clients: 256
      variables: { shards: 256, producerInterval: 4160000, consumerInterval: 1160000 }
  - name: Pulsar 64P/256C
    set:
      <<: *l64p256c
      workload.producers.mix: pulsar-producers
      workload.consumers.mix: pulsar-consumers
      variables: { consumers: 256, producerInterval: 4160000 }
  - name: SQS 64P/256C
    set:
      <<: *l64p256c
      workload.producers.mix: sqs-producers
      workload.consumers.mix: sqs-consumers
      variables: { producerInterval: 7160000 }
  - name: BokiQueue 256P/64C
    set: &l256p64c
      replications: 1
      workload.producers.arrival.closedLoop.clients: 256
      workload.consumers.arrival.closedLoop.clients: 64
      variables: { shards: 64, producerInterval: 12160000, consumerInterval: 1160000 }
  - name: Pulsar 256P/64C
    set:
      <<: *l256p64c
      workload.producers.mix: pulsar-producers
      workload.consumers.mix: pulsar-consumers
      variables: { consumers: 64, producerInterval: 12160000 }
  - name: SQS 256P/64C
    set:
      <<: *l256p64c
      workload.producers.mix: sqs-producers
      workload.consumers.mix: sqs-consumers
      variables: { producerInterval: 24160000 }
  - name: BokiQueue 256P/256C
    set: &l256p256c
      replications: 1
      workload.producers.arrival.closedLoop.clients: 256
      workload.consumers.arrival.closedLoop.clients: 256
      variables: { shards: 256, producerInterval: 8160000, consumerInterval: 1160000 }
  - name: Pulsar 256P/256C
    set:
      <<: *l256p256c
      workload.producers.mix: pulsar-producers
      workload.consumers.mix: pulsar-consumers
      variables: { consumers: 256, producerInterval: 8160000 }
  - name: SQS 256P/256C
    set:
      <<: *l256p256c
      workload.producers.mix: sqs-producers
      workload.consumers.mix: sqs-consumers
      variables: { producerInterval: 8160000 }
expect:
  - push.failed = 0
