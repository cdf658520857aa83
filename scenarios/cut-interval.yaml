# yaml-language-server: $schema=./scenario.schema.json
#
# Append latency against the cut interval.
#
# A record waits for the progress report of the slowest of its three storage nodes, three quarters of an interval on average,
# and for the primary's next cut, half an interval. So the mean append grows by about 1.2 us for each us of interval, on top of
# five network hops. Below the time a metalog quorum takes (about 120 us) shorter cuts gain little, because the primary
# has at most one entry outstanding; they only cost messages.
name: cut-interval
summary: Append latency with local and global cuts every 50 us to 2 ms
seed: 1
warmup: 300ms
duration: 1s
replications: 3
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
