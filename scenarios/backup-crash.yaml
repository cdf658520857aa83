# yaml-language-server: $schema=./scenario.schema.json
#
# A backup sequencer crashes under load.
#
# A cut needs two of the three sequencers, so appends continue with the primary and the other backup. Seconds
# later the backup's ZooKeeper session expires, and the controller replaces it in a new view. The crash itself
# causes no outage, but the reconfiguration briefly stops appends.
name: backup-crash
summary: A backup sequencer crashes under load; appends continue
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
  - { at: 1500ms, crash: any backup }

expect:
  - append.outage < 50ms
  - append.failed = 0
  - readPrev.failed = 0
