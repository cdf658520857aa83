# yaml-language-server: $schema=./scenario.schema.json
#
# What happens if only some engines have an index of the log?
#
# In the paper's deployment every engine has an index, which uses memory on all of them. An engine without one
# queries another engine, so each object read costs a round trip. A Retwis request reads up to ten objects.
#
# The workload `before` loads the initial users and posts during the warm-up.
name: objects-index
summary: Retwis on BokiStore with an index on all engines, on half of them and on one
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
  engineCache: on
  propagateAuxData: on
  storageThreads: 2
  sequencerThreads: 2
  storageAuxCacheSize: 4096MiB
workload:
  - { name: before, arrival: { closedLoop: { clients: 32 } }, mix: before, stop: 1us }
  - { name: people, arrival: { poisson: { rate: 2k/s } }, mix: people }
variants:
  - { name: on all, set: { boki.indexReplicas: 8 } }
  - { name: on half, set: { boki.indexReplicas: 4 } }
  - { name: on one, set: { boki.indexReplicas: 1 } }
expect:
  - request.failed = 0
