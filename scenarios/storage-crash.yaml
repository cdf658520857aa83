# yaml-language-server: $schema=./scenario.schema.json
#
# A storage node crashes permanently under load, and a spare replaces it.
#
# A cut orders a record only when all three replicas hold it, so no append completes until the controller has
# replaced the node. As in primary-crash, most of the outage is failure detection.
#
# The two surviving nodes still serve the records of the old view. One in three reads of those records tries
# the crashed node first, and is retried after a timeout of 50 ms.
name: storage-crash
summary: "A storage node crashes under load: every record has a replica there, so all appends wait"
seed: 1
duration: 9s
warmup: 500ms
replications: 1

cluster: { engines: 8, storages: 3, sequencers: 3, spareStorages: 1, workersPerEngine: 64 }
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
  - { at: 1500ms, crash: storage-2 }

expect:
  - append.outage < 7s
  - append.recovery < 7s
  - append.failed = 0
