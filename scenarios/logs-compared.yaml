# yaml-language-server: $schema=./scenario.schema.json
#
# Which shared log acknowledges an append soonest, and how long do appends stop when the node that orders them
# crashes? All variants get the same workload, and keep three replicas of a record in memory. Erwin
# acknowledges an append before it has ordered it, so a second Erwin variant waits for the position.
#
# The other logs' appends are measured by a client on its own host. The same interval in Boki is `call writers`.
# Boki's `append` is measured by a function on an engine's host, and omits the gateway and the wait for a worker.
#
# The models of Raft, CORFU, Scalog and Erwin are not calibrated against measurements. They use Boki's costs
# per message, so their results compare protocols and do not predict the latency of an implementation.
name: logs-compared
summary: Append latency and failover of five shared logs, of which only Boki is calibrated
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
      system: scalog
      settings: { durable: off, recordSize: 1KiB, reportEvery: 300us, cutEvery: 300us }
      faults.0.crash: orderer-1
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
