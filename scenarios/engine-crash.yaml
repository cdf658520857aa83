# yaml-language-server: $schema=./scenario.schema.json
#
# An engine crashes under load, together with the functions on its host. A spare replaces it.
#
# The other seven engines continue. The crashed engine's calls are lost, and their clients resume only when
# its ZooKeeper session expires and the gateway is notified. Throughput is lower by one engine's load until
# then. The reconfiguration briefly stops all appends, and throughput then recovers.
name: engine-crash
summary: An engine crashes with its functions; their load is missing until the next view
seed: 1
duration: 9s
warmup: 500ms
replications: 1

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
