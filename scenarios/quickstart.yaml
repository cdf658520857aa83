# yaml-language-server: $schema=./scenario.schema.json
#
# The Boki paper's deployment, under the load of its queue experiment. Each of 128 producers appends a 1 KiB
# record every 6 ms, and a few clients read recent records.
#
# An append waits for a local cut and a global cut, and crosses the network five times. Every engine indexes
# every record, but caches only those that it has appended or read. Most reads therefore make one round trip
# to a storage node.
name: quickstart
summary: The Boki paper's deployment with 20,000 appends/s of 1 KiB and some reads
seed: 1
duration: 1500ms
warmup: 300ms
replications: 4

cluster:
  engines: 8
  storages: 3
  sequencers: 3
  workersPerEngine: 64
  coresPerHost: 8

boki:
  localCut: 300us
  globalCut: 300us
  metalogReplicas: 3
  userlogReplicas: 3
  indexReplicas: 8
  engineCache: on
  engineCacheSize: 1024MiB
  propagateAuxData: on
  storageAuxCacheSize: 4096MiB
  engineThreads: 4
  storageThreads: 2
  sequencerThreads: 2
  gatewayThreads: 2

workload:
  - name: producers
    arrival: { paced: { clients: 128, interval: 6ms } }
    mix: { append: 100% }
    recordSize: 1KiB
    tags: { count: 100, zipf: 0.9 }
    tagsPerRecord: 2

  - name: readers
    arrival: { paced: { clients: 16, interval: 10ms } }
    mix: { readPrev: 50%, readNext: 30%, checkTail: 20% }
    tags: { count: 100, zipf: 0.9 }
    read: { recent: 1000 }

expect:
  - append.p50 < 2ms
  - append.throughput >= 19k/s
  - append.failed = 0
  - readPrev.p50 < 1ms
