# yaml-language-server: $schema=./scenario.schema.json
#
# The disk of one storage node is 50 times slower for one second.
#
# - journal off: a record is acknowledged once three nodes hold it in memory, so appends are not affected.
# - journal on: a record is acknowledged once it is on three disks, so every append waits for the slow disk.
name: slow-disk
summary: A slow disk on one storage node, with and without a journal
seed: 1
duration: 3s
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
  - { at: 1500ms, for: 1s, disk: { of: storage-3, slow: 50x } }

variants:
  - name: journal off
  - name: journal on
    set: { boki.journal: on }

expect:
  - append.failed = 0
