# yaml-language-server: $schema=./scenario.schema.json
#
# Append throughput against the number of clients.
#
# Each client is a function that appends 1 KiB records one after the other, as fast as the log lets it. Latency is set by
# timers and hops, so a single client gets about a thousand appends a second and throughput first grows in proportion to the
# clients. From 256 clients on the flush threads of the storage nodes are full: throughput stays near 127 k/s and latency rises.
name: append-clients
summary: Append throughput and latency from 1 to 512 closed-loop clients
seed: 1
warmup: 300ms
duration: 1s
replications: 2
cluster: { engines: 8, storages: 3, sequencers: 3, workersPerEngine: 64 }
boki:
  localCut: 300us
  globalCut: 300us
  indexReplicas: 8
  engineThreads: 4
  storageThreads: 2
  sequencerThreads: 2
  gatewayThreads: 2
  engineCache: on
workload:
  - name: appenders
    arrival: { closedLoop: { clients: 1, think: 0us } }
    mix: { append: 100% }
    recordSize: 1KiB
    tagsPerRecord: 1
sweep:
  path: workload.appenders.arrival.closedLoop.clients
  values: [1, 8, 32, 128, 256, 512]
expect:
  - append.failed = 0
