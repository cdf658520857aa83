# yaml-language-server: $schema=./scenario.schema.json
#
# Compares one LogBook with many on a single physical log.
#
# A LogBook is only an entry in the index. All LogBooks of a physical log share its shards, cuts and metalog,
# so their number has little effect on appends. Tail reads get faster with very many LogBooks, but only
# because most of them are still empty, which the engine can tell from its own index.
name: logbooks
summary: Appends and tail reads on 1 to 10,000 LogBooks of one physical log
seed: 1
warmup: 300ms
duration: 1s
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
  - name: callers
    arrival: { poisson: { rate: 10000/s } }
    mix: { append: 70%, checkTail: 30% }
    logBooks: { count: 1 }
    recordSize: 1KiB
    tagsPerRecord: 1
    tags: { count: 10 }
sweep:
  path: workload.callers.logBooks.count
  values: [1, 10, 100, 1000, 10000]
expect:
  - append.failed = 0
