# yaml-language-server: $schema=./scenario.schema.json
#
# What do trims cost, and how much storage do they free? In the second variant, about 1% of operations trim a
# LogBook to its newest 1,000 records.
#
# A trim is a separate metalog entry that does not wait for a cut. It takes one round trip to a quorum, so it
# is faster than an append and has little effect on appends.
#
# Storage nodes delete trimmed records from memory and from their databases every 100 ms. The counters
# `storage.recordsReclaimed` and `storage.bytesReclaimed` include all three replicas. An index only hides
# trimmed records and does not free their memory.
name: trim
summary: The same load with and without trims, and how much storage they free
seed: 1
warmup: 500ms
duration: 2s
replications: 2
cluster: { engines: 8, storages: 3, sequencers: 3, workersPerEngine: 64 }
boki:
  localCut: 300us
  globalCut: 300us
  indexReplicas: 8
  engineThreads: 4
  storageThreads: 2
  sequencerThreads: 2
  gatewayThreads: 2
  engineCache: on
workload:
  - name: queue
    arrival: { closedLoop: { clients: 32, think: 5ms } }
    mix: { append: 1, readNext: 0.2, trim: 0 }
    logBooks: { count: 8 }
    recordSize: 1KiB
    keepRecords: 1000
variants:
  - name: no trims
  - name: trims
    set: { workload.queue.mix.trim: 0.01 }
expect:
  - append.failed = 0
