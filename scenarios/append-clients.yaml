# yaml-language-server: $schema=./scenario.schema.json
#
# Append throughput and latency as the number of clients grows.
#
# Each client is a function that appends 1 KiB records in a closed loop. Timers and network hops determine the
# latency, so throughput at first grows in proportion to the clients. Once the flush threads of the storage
# nodes are saturated, throughput levels off and latency rises.
name: append-clients
summary: Append throughput and latency from 1 to 512 closed-loop clients
seed: 1
warmup: 300ms
duration: 1s
replications: 1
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
