# yaml-language-server: $schema=./scenario.schema.json
#
# The authors' queue experiment, at the three loads of it that are given.
#
# Producers push messages of 1 KiB into a queue at a fixed pace, each into its shards in turn, and every shard has a consumer that empties
# it and looks again a millisecond after it has found nothing. A push is exactly one append; "delivery" lasts from its beginning to the end
# of the pop that took the message. With 32 consumers a shard gets a message every 2 ms, which is about as long as a pop takes: delivery
# then is mostly waiting in the queue. The intervals are those that were kept: sleeps of the producers ended 0.14 to 0.19 ms late, and
# consumers sleep alike.
name: published-queue
summary: The published queue experiment, message by message, at three loads
seed: 1
warmup: 300ms
duration: 2s
replications: 4
cluster: { engines: 8, storages: 3, sequencers: 3, workersPerEngine: 64 }
boki:
  localCut: 300us
  globalCut: 300us
  metalogReplicas: 3
  userlogReplicas: 3
  indexReplicas: 8
  engineThreads: 4
  storageThreads: 2
  sequencerThreads: 2
  gatewayThreads: 2
  engineCache: on
  propagateAuxData: on
  storageAuxCacheSize: 4096MiB
workload:
  - name: producers
    arrival: { paced: { clients: 32, interval: 3137us } }
    mix: { push: 100% }
    recordSize: 1100B
    tags: { count: 128 }
  - name: consumers
    arrival: { paced: { clients: 128, interval: 1160us } }
    mix: { pop: 100% }
    tags: { count: 128 }
# Deliveries were timed from the producer's clock to the consumer's. The published logs show these clocks
# milliseconds apart (docs/results/validation.md).
clockError: { delivery: 1.5ms }
variants:
  - name: 32 producers
    set:
      measured: { push.p50: 884us, push.p99: 1249us, delivery.p50: 3025us, delivery.p99: 7691us }
  - name: 128 producers
    set:
      workload.producers.arrival.paced: { clients: 128, interval: 6186us }
      measured: { push.p50: 1095us, push.p99: 1835us, delivery.p50: 4326us, delivery.p99: 11267us }
  - name: 128 producers, 32 consumers
    set:
      workload.producers.arrival.paced: { clients: 128, interval: 8181us }
      workload.producers.tags.count: 32
      workload.consumers.arrival.paced.clients: 32
      workload.consumers.tags.count: 32
      measured: { push.p50: 900us, push.p99: 1402us, delivery.p50: 6323us, delivery.p99: 34779us }
expect:
  - push.failed = 0
