# yaml-language-server: $schema=./scenario.schema.json
#
# Compares the throughput of the Scalog, CORFU and Erwin models with their papers (docs/results/studies.md).
#
# These models are not calibrated. Where storage servers are the bottleneck, they are up to three times too
# fast. Where the sequencer is the bottleneck they agree, but only because its speed was taken from the same
# papers.
name: logs-published-throughput
summary: Append throughput of the uncalibrated Scalog, CORFU and Erwin models in their papers' deployments
system: scalog
seed: 1
duration: 100ms
warmup: 150ms
settings: { requestTimeout: 1s }

workload:
  - name: writers
    arrival: { closedLoop: { clients: 500 } }
    mix: { append: 100% }

variants:
  - { name: "Scalog, 1 shard", set: { settings.shards: 1, settings.replicas: 2 } }
  - name: "Scalog, 17 shards"
    set: { settings.shards: 17, settings.replicas: 2, workload.writers.arrival.closedLoop.clients: 2000 }
  - name: "CORFU, 1 chain"
    set: { system: corfu, settings: { requestTimeout: 1s, chains: 1, replicas: 2 } }
  - name: "CORFU, 16 chains"
    set:
      system: corfu
      settings: { requestTimeout: 1s, chains: 16, replicas: 2, tokenCost: 5500ns }
      workload.writers.arrival.closedLoop.clients: 2000
  - name: "Erwin, 100 B"
    set:
      system: erwin
      settings: { requestTimeout: 1s, shards: 10, recordSize: 100B, memory: 8MiB }
      workload.writers.arrival.closedLoop.clients: 3000

expect:
  - append.failed = 0
