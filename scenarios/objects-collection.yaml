# yaml-language-server: $schema=./scenario.schema.json
#
# How small does garbage collection keep BokiStore's log, and what does it cost in latency?
#
# Clients transfer money between 200 accounts, each time in a transaction of two records. Without collection, the
# log grows forever. With it, a collector appends a checkpoint of each account after 32 writes or 5 s, and a
# controller trims the records that the checkpoints replace. The authors have published no values for this.
#
# The engines' caches are small, because they would otherwise keep trimmed records for the whole of a long run.
name: objects-collection
summary: The size of BokiStore's log and its latency, with and without garbage collection
system: nightcore-boki
application: apps/accounts.yaml
warmup: 1s
duration: 29s
cluster: { nodes: 3 }
boki: { engineCache: on, engineCacheSize: 1MiB, propagateAuxData: on, storageAuxCacheSize: 256KiB }
workload:
  - { name: customers, arrival: { poisson: { rate: 300/s } } }
variants:
  - { name: without collection, set: {} }
  - { name: with collection, set: { collection.objects: on } }
expect:
  - request.failed = 0
