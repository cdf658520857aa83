# yaml-language-server: $schema=../scenario.schema.json
#
# The set-up of logbook-append-scaling in version 0.22, with twice as many engines. A command uses it if its overrides
# fit only this set-up (docs/reference/compatibility.md).
name: logbook-append-scaling
summary: Append throughput of one LogBook, from 4 to 32 storage nodes
warmup: 50ms
duration: 100ms
cluster: { engines: 8, storages: 4, sequencers: 3 }
boki:
  localCut: 300us
  globalCut: 300us
  indexReplicas: 4
  engineThreads: 4
  storageThreads: 2
  sequencerThreads: 2
workload:
  - name: appenders
    arrival: { closedLoop: { clients: 320 } }
    mix: { append: 100% }
    recordSize: 1KiB
variants:
  - name: 4 storage nodes
  - name: 8 storage nodes
    set: { cluster.storages: 8, cluster.engines: 16, workload.appenders.arrival.closedLoop.clients: 640 }
  - name: 16 storage nodes
    set: { cluster.storages: 16, cluster.engines: 32, workload.appenders.arrival.closedLoop.clients: 1280 }
  - name: 32 storage nodes
    set: { cluster.storages: 32, cluster.engines: 64, workload.appenders.arrival.closedLoop.clients: 2560 }
expect:
  - append.failed = 0
