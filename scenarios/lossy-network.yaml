# yaml-language-server: $schema=./scenario.schema.json
#
# For half a second, the network drops 1% of the messages to and from the storage nodes.
#
# - as designed: overdue messages are retransmitted. Tail latency rises and throughput falls while the loss
#   lasts, but every append completes.
# - as released: nothing is retransmitted (defect P9 in docs/reference/defects.md). A lost record leaves a
#   permanent gap, and no later append of its engine is ordered. All clients are soon blocked, and they stay
#   blocked after the loss ends.
name: lossy-network
summary: 1% message loss at the storage nodes, with and without retransmission
seed: 1
duration: 4500ms
warmup: 500ms
replications: 1

cluster: { engines: 8, storages: 3, sequencers: 3, workersPerEngine: 64 }
boki:
  localCut: 300us
  globalCut: 300us
  indexReplicas: 8
  engineCache: on
  engineThreads: 4
  storageThreads: 2
  sequencerThreads: 2
  gatewayThreads: 2

workload:
  - name: producers
    arrival: { paced: { clients: 128, interval: 6ms } }
    recordSize: 1KiB
    tags: { count: 100, zipf: 0.9 }
    tagsPerRecord: 2
  - name: readers
    arrival: { paced: { clients: 16, interval: 10ms } }
    mix: { readPrev: 60%, readNext: 40% }
    tags: { count: 100, zipf: 0.9 }
    read: { recent: 1000 }

faults:
  - { at: 800ms, for: 500ms, loss: { of: storages, share: 1%, bothWays: on } }

variants:
  - name: as designed
  - name: as released
    set: { defects: [P9] }

expect:
  - append.failed = 0
