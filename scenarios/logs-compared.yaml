# yaml-language-server: $schema=./scenario.schema.json
#
# Which log acknowledges an append first, and what does the loss of the ordering node cost? Erwin responds after
# 0.08 ms, but takes 0.8 ms to return a position. Raft takes 0.2 ms, CORFU 0.3 ms, Scalog 0.8 ms and Boki 0.9 ms.
# After the crash, CORFU and Erwin stop appending for little more than the second that failure detection takes.
# The others also wait for an election or a session timeout. Every log keeps three replicas of a record in memory,
# and all have the same hardware and load.
name: logs-compared
summary: "Shared logs side by side: append latency, and the loss of the ordering node"
system: corfu
seed: 1
duration: 5s
warmup: 500ms
replications: 2

workload:
  - name: writers
    arrival: { poisson: { rate: 2k/s } }
    mix: { append: 100% }

faults:
  - { at: 1s, crash: sequencer-1 }

variants:
  - name: CORFU
    set: { settings: { durable: off, recordSize: 1KiB } }
  - name: Scalog
    set:
      {
        system: scalog,
        settings: { durable: off, recordSize: 1KiB, reportEvery: 300us, cutEvery: 300us },
        faults.0.crash: orderer-1,
      }
  - name: Raft
    set: { system: raft, settings: { durable: off, recordSize: 1KiB }, faults.0.crash: node-1 }
  - name: Erwin
    set: { system: erwin, settings: { durable: off, recordSize: 1KiB }, faults.0.crash: replica-1 }
  - name: Erwin, with positions
    set:
      system: erwin
      settings: { durable: off, recordSize: 1KiB }
      workload.writers.mix: { place: 100% }
      faults.0.crash: replica-1
  - name: Boki
    set:
      system: boki
      cluster: { storages: 3, sequencers: 3, spareSequencers: 1 }
      boki: { localCut: 300us, globalCut: 300us, zookeeperSessionTimeout: 1s }
      workload.writers.recordSize: 1KiB
      faults.0.crash: primary
