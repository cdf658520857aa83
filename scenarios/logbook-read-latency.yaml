# yaml-language-server: $schema=./scenario.schema.json
#
# Read latency of a LogBook at light load, by where the index and the record are. It follows a microbenchmark
# of the Boki paper, but the workload is our guess, and no published figure is attached
# (docs/results/reproducing.md).
#
# A read needs an index lookup and then the record. It crosses the network 0 times if the function's own
# engine has both, 2 times if a storage node must supply the record or another engine has both, and 3 times if
# neither is local or cached. The `reads-by-path` scenario adds more load, and reads from the storage nodes'
# database and disk.
name: logbook-read-latency
summary: Read latency of a LogBook with a local or remote index, and a cache hit or miss
warmup: 300ms
duration: 1s
cluster: { engines: 8, storages: 3, sequencers: 3 }
boki:
  localCut: 300us
  globalCut: 300us
  indexReplicas: 8
  engineThreads: 4
  storageThreads: 2
  sequencerThreads: 2
  engineCache: on
workload:
  # The writers stop during the warm-up, so that every engine can cache all records.
  - name: writers
    arrival: { paced: { clients: 8, interval: 5ms } }
    mix: { append: 100% }
    recordSize: 1KiB
    stop: 20ms
  - name: readers
    arrival: { closedLoop: { clients: 16, think: 1ms } }
    mix: { readPrev: 100% }
    read: anywhere
variants:
  - name: local index, cache hit
  - name: local index, cache miss
    set: { boki.engineCache: off }
  - name: remote index, cache hit
    set: { boki.remoteIndexShare: 100% }
  - name: remote index, cache miss
    set: { boki.remoteIndexShare: 100%, boki.engineCache: off }
expect:
  - readPrev.failed = 0
