# yaml-language-server: $schema=./scenario.schema.json
#
# Compares crashes of the primary sequencer, a backup, a storage node and an engine. Each variant has the same
# load, and a spare replaces the crashed node.
#
# Detection takes seconds in every variant, because ZooKeeper waits for 4 s of silence and then for its next
# tick. Meanwhile, a crashed primary or storage node blocks all appends, a crashed backup blocks none, and a
# crashed engine affects only its own functions. docs/results/studies.md discusses the results.
name: crashes
summary: The outage after a crash of the primary, a backup, a storage node or an engine
seed: 1
duration: 9s
warmup: 500ms
replications: 1

cluster:
  engines: 8
  storages: 3
  sequencers: 3
  spareEngines: 1
  spareStorages: 1
  spareSequencers: 1
  workersPerEngine: 64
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
  - { at: 1500ms, crash: primary }

variants:
  - name: primary
  - name: backup
    set: { faults.0.crash: any backup }
  - name: storage node
    set: { faults.0.crash: storage-2 }
  - name: engine
    set: { faults.0.crash: engine-3 }

expect:
  - append.outage < 7s
  - append.recovery < 7s
  - append.failed = 0
