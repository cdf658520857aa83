# yaml-language-server: $schema=./scenario.schema.json
#
# An engine dies under load with all the functions that run on its host, and a spare takes its place.
#
# The others go on: nobody waits for an engine's index. Its calls are lost, and their clients start anew once the gateway learns of it
# when the engine's session expires, 2.7 to 6 s later. Expect an eighth less throughput until then, a stop of all appends of some 20 ms at the
# reconfiguration, and the throughput of before from then on.

name: engine-crash
summary: "An engine crashes with its functions: an eighth of the load is gone until the view changes"
seed: 1
duration: 9s
warmup: 500ms
replications: 4

cluster: { engines: 8, storages: 3, sequencers: 3, spareEngines: 1, workersPerEngine: 64 }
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
  - { at: 1500ms, crash: engine-3 }

expect:
  - append.outage < 50ms
  - append.recovery < 7s
