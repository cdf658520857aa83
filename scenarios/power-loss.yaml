# yaml-language-server: $schema=./scenario.schema.json
#
# All storage nodes lose power at the same moment, and restart half a second later with their disks intact.
#
# - journal off: a record is acknowledged once three nodes hold it in memory, so records that had not reached
#   a database are lost. The log continues in a new view, but the checkers report missing acknowledged records
#   (Boki invariant D1), and reads of those records get no result. The run exits with status 1.
# - journal on: a record is acknowledged once it is on three disks. The nodes recover their records, and every
#   invariant holds. In exchange, every append waits for a disk write.
#
# In both variants, appends stop until the power is back and the view has changed.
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
