# yaml-language-server: $schema=./scenario.schema.json
#
# Who dies, side by side: the primary sequencer, a backup, a storage node, an engine, each under the same load and replaced by a spare.
#
# It takes seconds to notice, whoever dies: ZooKeeper waits for 4 s of silence and then for the next tick of its clock. What differs is who has
# to wait meanwhile: everybody for a primary or a storage node, nobody for a backup, its own functions for an engine.
# docs/results/studies.md has the pictures.

name: crashes
summary: "What it costs when a primary, a backup, a storage node or an engine crashes"
seed: 1
duration: 9s
warmup: 500ms
replications: 2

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
