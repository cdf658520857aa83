# yaml-language-server: $schema=./scenario.schema.json
#
# Append latency as a function of the cut interval.
#
# A record waits for the progress report of the slowest of its three storage nodes (on average 75% of an
# interval), and then for the primary's next cut (50% of an interval). The mean latency therefore grows
# linearly with the interval, on top of five network hops.
#
# The primary has at most one metalog entry in flight. An interval below the round trip to a quorum therefore
# adds messages and gains little.
name: cut-interval
summary: Append latency with local and global cuts every 50 us to 2 ms
seed: 1
warmup: 300ms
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
  - name: producers
    arrival: { paced: { clients: 64, interval: 6ms } }
    mix: { append: 100% }
    recordSize: 1KiB
    tagsPerRecord: 2
    tags: { count: 64 }
sweep:
  paths: [boki.localCut, boki.globalCut]
  label: cuts
  values: [50us, 100us, 200us, 300us, 500us, 1ms, 2ms]
expect:
  - append.failed = 0
