# yaml-language-server: $schema=./scenario.schema.json
#
# The primary sequencer dies under load, for good, and a spare takes its place.
#
# From that moment no cut is made and no append completes. ZooKeeper grants sessions of 4 s and ends them at the next tick of its clock, every 2 s,
# so it gives the primary up 2.7 to 6 s after the crash, as ping and tick fall. The controller then freezes the view, seals its log
# with what the two backups hold, and publishes the next one, which takes some 20 ms. Appends that waited complete or are tried again in
# the new view; none fails. Reads of what is indexed go on all the time.

name: primary-crash
summary: "The primary sequencer crashes under load: how long appends stop, and why"
seed: 1
duration: 9s
warmup: 500ms
replications: 4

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
