# yaml-language-server: $schema=./scenario.schema.json
#
# How much does auxiliary (aux) data save BokiStore?
#
# A function that reads an object attaches the resulting document to the object's newest record as aux data,
# so that later readers need not replay the log.
#
# - shared: engines cache aux data and send it to the storage nodes, where other engines find it.
# - of each engine: engines only cache it, so each engine replays every object itself.
# - records only: engines cache records but no aux data, so every call replays the objects that it reads. The
#   difference from the first two variants is the effect of aux data alone.
# - none: engines have no cache, so every call also fetches each of those records from a storage node.
#
# The workload `before` loads the initial users and posts during the warm-up.
name: objects-aux-data
summary: Retwis on BokiStore with shared, per-engine and no aux data, and with no cache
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
  storageAuxCacheSize: 4096MiB
workload:
  - { name: before, arrival: { closedLoop: { clients: 32 } }, mix: before, stop: 1us }
  - { name: people, arrival: { poisson: { rate: 2k/s } }, mix: people }
variants:
  - { name: shared, set: { boki.engineCache: on, boki.propagateAuxData: on } }
  - { name: of each engine, set: { boki.engineCache: on, boki.propagateAuxData: off } }
  - { name: records only, set: { boki.engineCache: on, boki.auxData: off } }
  - { name: none, set: { boki.engineCache: off } }
expect:
  - request.failed = 0
