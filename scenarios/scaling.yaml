# yaml-language-server: $schema=./scenario.schema.json
#
# Append throughput when storage nodes, physical logs, engines and clients double together.
#
# Each physical log has its own primary sequencer and cuts, and LogBooks are assigned to logs by hash. Scaling
# is less than linear, because every storage node and engine takes part in every physical log. With more logs,
# each node handles more and smaller progress reports, metalog entries and index messages, and each entry
# lists all shards.
name: scaling
summary: Append throughput from 3 storage nodes with 1 physical log to 24 with 8
seed: 1
warmup: 200ms
duration: 500ms
replications: 1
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
