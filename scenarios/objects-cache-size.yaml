# yaml-language-server: $schema=./scenario.schema.json
#
# How does the size of the engines' caches affect BokiStore?
#
# An engine caches the records and aux data that its functions have used. Storage nodes hold the aux data too,
# so a cache miss costs one round trip and never a replay of the log.
#
# The workload `before` loads the initial users and posts during the warm-up.
name: objects-cache-size
summary: Retwis on BokiStore with engine caches of 16 KiB to 1 GiB
system: nightcore-boki
application: apps/retwis.yaml
warmup: 700ms
duration: 500ms
cluster: { nodes: 8, coresPerNode: 8, gatewayCores: 8 }
nightcore: { engineThreads: 4, gatewayThreads: 2 }
log: { storages: 3, sequencers: 3 }
boki:
  localCut: 300us
  globalCut: 300us
  indexReplicas: 8
  storageThreads: 2
  sequencerThreads: 2
  engineCache: on
  propagateAuxData: on
  storageAuxCacheSize: 4096MiB
workload:
  - { name: before, arrival: { closedLoop: { clients: 32 } }, mix: before, stop: 1us }
  - { name: people, arrival: { poisson: { rate: 2k/s } }, mix: people }
sweep: { path: boki.engineCacheSize, values: [16KiB, 256KiB, 4MiB, 1GiB] }
expect:
  - request.failed = 0
