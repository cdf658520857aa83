# yaml-language-server: $schema=./scenario.schema.json
#
# How often do BokiStore transactions conflict when fewer users write all the posts?
#
# A Retwis post writes to the timelines of four followers in one transaction. It aborts if another transaction
# has written to one of them since it began. There are no locks to wait for, so a conflict costs only wasted
# work. Compare the count of `conflict` with that of `request post`, which includes aborted posts.
#
# The workload `before` loads the initial users and posts during the warm-up.
name: objects-conflicts
summary: Conflicts between BokiStore transactions as fewer users write all posts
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
  - { name: writers, arrival: { poisson: { rate: 2k/s } }, mix: writers }
variants:
  - { name: 10000 users, set: {} }
  - { name: 100 users, set: { variables.among: 1 } }
  - { name: one user, set: { variables.user: 7 } }
expect:
  - request.failed = 0
