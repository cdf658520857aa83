# yaml-language-server: $schema=./scenario.schema.json
#
# Does a log's throughput grow with more storage nodes?
#
# Scalog, CORFU and Erwin scale until the node that orders records is saturated: Scalog's ordering leader,
# CORFU's sequencer, or Erwin's first replica. Longer cut intervals raise Scalog's limit, at the cost of
# latency. Raft slows down with more nodes, because its leader sends every record to each of them.
#
# The points with 10 clients show latency, and those with 3,000 clients show peak throughput. Records are held
# in memory, on three replicas or on all of Raft's nodes.
#
# These models are not calibrated. Use them to compare designs, not implementations (docs/results/studies.md).
name: logs-scaling
summary: Append latency and throughput of four uncalibrated shared logs on 3, 12 and 48 storage nodes
system: corfu
seed: 1
duration: 100ms
warmup: 150ms
settings: { durable: off, recordSize: 1KiB, requestTimeout: 1s }

workload:
  - name: writers
    arrival: { closedLoop: { clients: 10, think: 1ms } }
    mix: { append: 100% }

variants:
  - { name: "CORFU, 3 nodes", set: { settings.chains: 1 } }
  - { name: "CORFU, 12 nodes", set: { settings.chains: 4 } }
  - { name: "CORFU, 48 nodes", set: { settings.chains: 16 } }
  - name: "Scalog, 3 nodes"
    set:
      system: scalog
      settings:
        durable: off
        recordSize: 1KiB
        requestTimeout: 1s
        shards: 1
        reportEvery: 300us
        cutEvery: 300us
  - name: "Scalog, 12 nodes"
    set:
      system: scalog
      settings:
        durable: off
        recordSize: 1KiB
        requestTimeout: 1s
        shards: 4
        reportEvery: 300us
        cutEvery: 300us
  - name: "Scalog, 48 nodes"
    set:
      system: scalog
      settings:
        durable: off
        recordSize: 1KiB
        requestTimeout: 1s
        shards: 16
        reportEvery: 300us
        cutEvery: 300us
  - name: "Scalog, 48 nodes, slow cuts"
    set:
      system: scalog
      settings:
        durable: off
        recordSize: 1KiB
        requestTimeout: 1s
        shards: 16
        reportEvery: 1ms
        cutEvery: 1ms
  - name: "Erwin, 3 nodes"
    set:
      system: erwin
      settings: { durable: off, recordSize: 1KiB, requestTimeout: 1s, shards: 1, memory: 8MiB }
  - name: "Erwin, 12 nodes"
    set:
      system: erwin
      settings: { durable: off, recordSize: 1KiB, requestTimeout: 1s, shards: 4, memory: 8MiB }
  - name: "Erwin, 48 nodes"
    set:
      system: erwin
      settings: { durable: off, recordSize: 1KiB, requestTimeout: 1s, shards: 16, memory: 8MiB }
  - name: "Raft, 3 nodes"
    set:
      system: raft
      settings: { durable: off, recordSize: 1KiB, requestTimeout: 1s, nodes: 3 }
  - name: "Raft, 12 nodes"
    set:
      system: raft
      settings: { durable: off, recordSize: 1KiB, requestTimeout: 1s, nodes: 12 }
sweep:
  path: workload.writers.arrival.closedLoop.clients
  label: clients
  values: [10, 3000]

expect:
  - append.failed = 0
