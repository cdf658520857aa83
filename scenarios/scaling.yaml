# yaml-language-server: $schema=./scenario.schema.json
#
# Scaling out: storage nodes, physical logs, engines and clients doubled together.
#
# Each physical log has its own primary sequencer and its own cuts, and LogBooks are spread over the logs by hash.
# Throughput about doubles with the first step and grows less with the later ones, because every storage node and engine
# takes part in every physical log. More logs mean more and smaller reports, entries and index messages per node, and
# every entry names all shards.
name: scaling
summary: Append throughput from 3 storage nodes and 1 physical log to 24 and 8
seed: 1
warmup: 200ms
duration: 500ms
replications: 2
cluster: { engines: 8, storages: 3, sequencers: 3, workersPerEngine: 64 }
boki:
  localCut: 300us
  globalCut: 300us
  indexReplicas: 4
  engineThreads: 4
  storageThreads: 2
  sequencerThreads: 2
  gatewayThreads: 2
workload:
  - name: appenders
    arrival: { closedLoop: { clients: 192, think: 0us } }
    mix: { append: 100% }
    logBooks: { count: 10000 }
    recordSize: 1KiB
    tagsPerRecord: 1
variants:
  - name: 3 storages, 1 log
    set: {}
  - name: 6 storages, 2 logs
    set:
      cluster.engines: 16
      cluster.storages: 6
      boki.physicalLogs: 2
      workload.appenders.arrival.closedLoop.clients: 384
  - name: 12 storages, 4 logs
    set:
      cluster.engines: 32
      cluster.storages: 12
      cluster.sequencers: 4
      boki.physicalLogs: 4
      workload.appenders.arrival.closedLoop.clients: 768
  - name: 24 storages, 8 logs
    set:
      cluster.engines: 64
      cluster.storages: 24
      cluster.sequencers: 8
      boki.physicalLogs: 8
      workload.appenders.arrival.closedLoop.clients: 1536
expect:
  - append.failed = 0
