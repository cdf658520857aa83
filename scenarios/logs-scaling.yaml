# yaml-language-server: $schema=./scenario.schema.json
#
# Does a log carry more with more storage nodes? Scalog and CORFU do, some 20 k/s more with each node, until whoever gives the order is busy: CORFU's sequencer at
# 554 k/s, Scalog's leader at 460 k/s, or later with longer intervals between cuts (757 k/s, for 2 ms an append instead of 1.3). Erwin ends at 339 k/s, where
# the first replica hands all records on. A replicated leader carries less with more nodes: 51 k/s with 3 of them, 41 k/s with 12.
#
# 10 clients that think for 1 ms show the latency, 3,000 how much there is room for. All have three copies in memory, Raft as many as it has nodes.
#
# These models are not calibrated. Use them to compare designs, not implementations (docs/results/studies.md).
name: logs-scaling
summary: "Four shared logs on 3, 12 and 48 storage nodes: latency of appends, and how many a second they carry"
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
        { durable: off, recordSize: 1KiB, requestTimeout: 1s, shards: 1, reportEvery: 300us, cutEvery: 300us }
  - name: "Scalog, 12 nodes"
    set:
      system: scalog
      settings:
        { durable: off, recordSize: 1KiB, requestTimeout: 1s, shards: 4, reportEvery: 300us, cutEvery: 300us }
  - name: "Scalog, 48 nodes"
    set:
      system: scalog
      settings:
        {
          durable: off,
          recordSize: 1KiB,
          requestTimeout: 1s,
          shards: 16,
          reportEvery: 300us,
          cutEvery: 300us,
        }
  - name: "Scalog, 48 nodes, slow cuts"
    set:
      system: scalog
      settings:
        { durable: off, recordSize: 1KiB, requestTimeout: 1s, shards: 16, reportEvery: 1ms, cutEvery: 1ms }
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
