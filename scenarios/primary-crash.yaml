# yaml-language-server: $schema=./scenario.schema.json
#
# The primary sequencer crashes permanently under load, and a spare replaces it.
#
# No cut is made after the crash, so no append completes. Most of the outage is failure detection: a ZooKeeper
# session times out after 4 s, and expires at the next of ZooKeeper's ticks, which are 2 s apart. The
# controller then freezes the view, seals the metalog with the entries that the two backups hold, and
# publishes the next view.
#
# Blocked appends complete or are retried in the new view, and none fails. Reads of records that are already
# indexed continue throughout.
name: primary-crash
summary: "The primary sequencer crashes under load: how long appends stop, and why"
seed: 1
duration: 9s
warmup: 500ms
replications: 1

cluster: { engines: 8, storages: 3, sequencers: 3, spareSequencers: 1, workersPerEngine: 64 }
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

expect:
  - append.outage < 7s
  - append.recovery < 7s
  - append.failed = 0
  - readPrev.failed = 0
