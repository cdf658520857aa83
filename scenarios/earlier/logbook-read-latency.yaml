# yaml-language-server: $schema=../scenario.schema.json
#
# The set-up of logbook-read-latency in version 0.22, with a longer run at a light load, and separate writers. A
# command uses it if its overrides fit only this set-up (docs/reference/compatibility.md).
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
