# yaml-language-server: $schema=./scenario.schema.json
#
# Three message queues under the same load: BokiQueue on the shared log, Pulsar and SQS, with one producer for four consumers, as many of both, and
# four producers for one consumer. It is the authors' comparison: producers and consumers are function calls that last as long as the run, on eight
# worker servers, and messages have 1 KiB. Pulsar's brokers are on those servers as well; its three bookies, and the log's three storage nodes, have
# machines of their own.
#
# "push" is a producer's call; "delivery" lasts from its beginning until the message is with a consumer. An interval is the published one and
# the 0.14 to 0.19 ms that sleeps end late. Producers of SQS come less often, because SQS takes no more from so many.
name: queues-compared
summary: BokiQueue, Pulsar and SQS, with few, as many and many producers for their consumers
system: nightcore-boki
application: apps/queues.yaml
seed: 1
warmup: 500ms
duration: 2s
replications: 4
cluster: { nodes: 8, coresPerNode: 8 }
nightcore:
  { engineThreads: 4, gatewayThreads: 2, balancing: roundRobin, callTimeout: 0s, goSlotsPerThread: 2 }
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
expect:
  - push.failed = 0
