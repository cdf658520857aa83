# yaml-language-server: $schema=./scenario.schema.json
#
# The queue experiment of the Boki paper at three published loads. It simulates the log without the function
# runtime; queues-compared simulates both.
#
# Producers push 1 KiB messages at a fixed pace, round-robin over the shards. Each shard has one consumer,
# which drains it and polls again 1 ms after finding it empty. A `push` is one append. A `delivery` lasts from
# the start of the push to the end of the pop that took the message. With 32 consumers, messages reach a shard
# about as fast as its consumer pops them, so most of a delivery is queueing.
#
# The intervals are those that the measured runs achieved: the producers' sleeps overshot by 0.14 to 0.19 ms,
# and we assume the same for the consumers.
#
# The `measured` values are calibration points: the model was tuned on them (docs/results/validation.md).
name: published-queue
summary: The Boki paper's queue experiment at three loads, on the log alone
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
