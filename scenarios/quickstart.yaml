# yaml-language-server: $schema=./scenario.schema.json
#
# The published deployment of Boki under the load of its queue experiment: 128 producers, each appending a record of
# 1 KiB every 6 ms, about 20,000 appends a second, and a few clients that read back what was appended.
#
# Expect a median append of about 0.85 ms: two fifths of it are waiting for the two cuts, the rest five network hops and
# the CPU time at their ends. Every engine indexes every record, but has in its cache only those it appended or read: most
# reads take the two hops to a storage node and back, and a quarter of an append's time.

name: quickstart
summary: The published deployment, 20,000 appends of 1 KiB a second and some reads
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
