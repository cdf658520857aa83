# yaml-language-server: $schema=./scenario.schema.json
#
# Boki under the workload and the fault of logs-compared, as a separate scenario. Each record has three
# replicas in memory, and a ZooKeeper session expires after one second. The scenario measures the latency of
# appends and the outage after the primary sequencer crashes.
#
# `bokisim run logs-compared` shows the same run next to Raft, CORFU, Scalog and Erwin. Unlike Boki's model,
# the models of those logs are not calibrated.
name: logs-compared-boki
summary: "Boki under the load of logs-compared: latency of appends, and the loss of the primary sequencer"
seed: 1
duration: 5s
warmup: 500ms
replications: 2

cluster: { storages: 3, sequencers: 3, spareSequencers: 1 }
boki: { localCut: 300us, globalCut: 300us, zookeeperSessionTimeout: 1s }

workload:
  - name: writers
    arrival: { poisson: { rate: 2k/s } }
    mix: { append: 100% }
    recordSize: 1KiB

faults:
  - { at: 1s, crash: primary }
