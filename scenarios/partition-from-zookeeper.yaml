# yaml-language-server: $schema=./scenario.schema.json
#
# A storage node is partitioned from ZooKeeper for seven seconds. It can still reach all other nodes.
#
# Appends continue, but the node's session expires, and the controller replaces a healthy node. That
# unnecessary reconfiguration causes the only outage, and a brief one. When the partition heals, the node
# rejoins as a spare.
name: partition-from-zookeeper
summary: A healthy storage node is partitioned from ZooKeeper and gets replaced
seed: 1
duration: 9500ms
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
  - { at: 1500ms, for: 7s, partition: { of: storage-1, from: zookeeper } }

expect:
  - append.outage < 50ms
  - append.failed = 0
