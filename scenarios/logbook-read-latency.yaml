# yaml-language-server: $schema=./scenario.schema.json
#
# Read latency of a LogBook under load, by where the index and the record are, as on slide 51 of the Boki talk.
#
# The slide gives no set-up. Our guesses: 80 functions on each of eight engines, which read each of their records about four
# times, and no cache hit for the slide's remote reads. We chose this load after an idle log had proved much too fast, so the
# comparison is not blind.
#
# A read needs an index lookup and then the record. It crosses the network 0 times if the function's own
# engine has both, 2 times if a storage node must supply the record or another engine has both, and 3 times if
# neither is local or cached. The `reads-by-path` scenario also reads from the storage nodes' database and disk.
name: logbook-read-latency
summary: Read latency of a LogBook with a local or remote index, and a cache hit or miss
warmup: 50ms
duration: 100ms
cluster: { engines: 8, storages: 8, sequencers: 3, workersPerEngine: 80 }
boki:
  localCut: 300us
  globalCut: 300us
  indexReplicas: 8
  engineThreads: 4
  storageThreads: 2
  sequencerThreads: 2
  engineCache: on
measuredFile: ../data/talks/logbook-read-latency.csv
workload:
  - name: readers
    arrival: { closedLoop: { clients: 640 } }
    mix: { append: 20%, readPrev: 80% }
    recordSize: 1KiB
    read: { recent: 1 }
variants:
  - name: local index, cache hit
  - name: local index, cache miss
    set: { boki.engineCache: off }
  - name: remote index, cache hit
    # Another engine never has a function's newest record in its cache. This variant therefore reads a small, idle log,
    # and cannot be compared with the others.
    set:
      boki.remoteIndexShare: 100%
      warmup: 300ms
      duration: 1s
      workload:
        - {
            name: writers,
            arrival: { paced: { clients: 8, interval: 5ms } },
            mix: { append: 100% },
            stop: 20ms,
          }
        - {
            name: readers,
            arrival: { closedLoop: { clients: 16, think: 1ms } },
            mix: { readPrev: 100% },
            read: anywhere,
          }
  - name: remote index, cache miss
    set: { boki.remoteIndexShare: 100%, boki.engineCache: off }
expect:
  - readPrev.failed = 0
