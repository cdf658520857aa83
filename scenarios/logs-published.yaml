# yaml-language-server: $schema=./scenario.schema.json
#
# Compares the latency of the Raft and Scalog models with figures for etcd and Scalog. Scalog's figure comes
# from a secondary source. Those for etcd are from memory and were not checked, so do not quote them.
#
# Neither model is calibrated, and both are too fast (docs/results/studies.md). The reported latencies include
# etcd's store and slower disks, and the RPC stack of Scalog's release, none of which is modelled.
name: logs-published
summary: Latency of the uncalibrated Raft and Scalog models, compared with published figures
system: raft
seed: 1
duration: 1s
warmup: 200ms
replications: 2

workload:
  - name: writers
    arrival: { closedLoop: { clients: 1 } }
    mix: { append: 100% }

variants:
  - name: etcd, 1 client
    set: { settings.recordSize: 256B, measured: { append.p50: 1600us } }
  - name: etcd, 1000 clients
    set:
      settings.recordSize: 256B
      workload.writers.arrival.closedLoop.clients: 1000
      measured: { append.p50: 20ms }
  - name: Scalog, 1 shard
    set: { system: scalog, settings: { shards: 1, replicas: 2 }, measured: { append.p50: 1300us } }
