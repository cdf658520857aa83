# yaml-language-server: $schema=./scenario.schema.json
#
# Append throughput of one LogBook as storage nodes, engines and writers double together, as on slide 51 of the Boki talk.
#
# The slide gives only the numbers of writers. Our guesses: records of 1 KiB, and one engine and one storage node for
# every 80 writers, which makes 64 nodes at the most.
#
# One LogBook lives on one physical log, so a single primary sequencer orders every record. The `scaling`
# scenario adds physical logs instead.
name: logbook-append-scaling
summary: Append throughput of one LogBook, from 4 to 32 storage nodes
warmup: 50ms
duration: 100ms
cluster: { engines: 4, storages: 4, sequencers: 3, workersPerEngine: 80 }
boki:
  localCut: 300us
  globalCut: 300us
  indexReplicas: 4
  engineThreads: 4
  storageThreads: 2
  sequencerThreads: 2
measuredFile: ../data/talks/logbook-append-scaling.csv
workload:
  - name: appenders
    arrival: { closedLoop: { clients: 320 } }
    mix: { append: 100% }
    recordSize: 1KiB
variants:
  - name: 4 storage nodes
  - name: 8 storage nodes
    set: { cluster.storages: 8, cluster.engines: 8, workload.appenders.arrival.closedLoop.clients: 640 }
  - name: 16 storage nodes
    set: { cluster.storages: 16, cluster.engines: 16, workload.appenders.arrival.closedLoop.clients: 1280 }
  - name: 32 storage nodes
    set: { cluster.storages: 32, cluster.engines: 32, workload.appenders.arrival.closedLoop.clients: 2560 }
expect:
  - append.failed = 0
