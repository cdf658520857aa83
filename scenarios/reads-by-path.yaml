# yaml-language-server: $schema=./scenario.schema.json
#
# The latency of a read depends on where the index and the record are. Each variant forces one path.
#
# - cached: the function's own engine has the index and the record, so the read does not use the network.
# - storage: the index is local and a storage node has the record, which takes one round trip.
# - remote-cached: another engine has the index and the record, which takes one round trip.
# - remote-storage: another engine has the index and forwards the read to a storage node, which takes three
#   hops.
# - database: like `storage`, but the storage node holds few records in memory and reads from its database.
# - disk: like `database`, but with caches so small that most reads go to the disk.
name: reads-by-path
summary: Read latency by the location of the index and the record
seed: 1
warmup: 500ms
duration: 1s
replications: 1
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
  - name: writers
    arrival: { paced: { clients: 16, interval: 4ms } }
    mix: { append: 100% }
    recordSize: 1KiB
    tagsPerRecord: 1
    tags: { count: 10 }
  - name: readers
    arrival: { closedLoop: { clients: 64, think: 1ms } }
    mix: { readPrev: 100% }
    read: { recent: 500 }
    tags: { count: 10 }
variants:
  - name: cached
    set: {}
  - name: storage
    set: { boki.engineCache: off }
  - name: remote-cached
    set: { boki.remoteIndexShare: 100% }
  - name: remote-storage
    set: { boki.remoteIndexShare: 100%, boki.engineCache: off }
  - name: database
    set: { boki.engineCache: off, boki.maxLiveRecords: 50, workload.readers.read: anywhere }
  - name: disk
    set:
      boki.engineCache: off
      boki.maxLiveRecords: 50
      boki.databaseCacheSize: 64KiB
      boki.pageCacheSize: 64KiB
      workload.readers.read: anywhere
expect:
  - readPrev.failed = 0
