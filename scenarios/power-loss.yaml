# yaml-language-server: $schema=./scenario.schema.json
#
# All storage nodes lose power at the same moment, and come back half a second later with their disks.
#
# journal off: records live in the memory of three nodes, so that one or two of them may fail. When all do, what they had not yet written to
# their databases is gone, acknowledged or not. The log goes on in a new view, but tens of thousands of acknowledged records are missing:
# the checker of durability (D1) says so, reads of them are never answered (L1), and the run ends with exit status 1.
# journal on: a record is acknowledged once it is on three disks. The nodes find on them what they had, and every invariant holds.
#
# The stop is the same in both: half a second without power and a second until the view has changed. The price of the journal is
# a quarter of a millisecond for every append.

name: power-loss
summary: "All storage nodes lose power at once, with and without a journal"
seed: 1
duration: 4500ms
warmup: 500ms
replications: 1
check: on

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
  - { at: 1500ms, for: 500ms, crash: all storages }

variants:
  - name: journal off
  - name: journal on
    set: { boki.journal: on }

expect:
  - append.outage < 2s
