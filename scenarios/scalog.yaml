# yaml-language-server: $schema=./scenario.schema.json
#
# Scalog under load, with a crash of a storage server and then of the ordering leader.
#
# Scalog replicates records first and orders them afterwards, so each append waits for a cut. The storage
# server's crash blocks only the appends to its shard, until that shard is finalized. The leader's crash
# blocks all appends until the ordering group has elected a new leader.
#
# The Scalog model is not calibrated (docs/results/studies.md).
name: scalog
summary: "Scalog: latency of appends and reads, and crashes of a storage server and of the ordering leader"
system: scalog
seed: 1
duration: 7s
warmup: 500ms
replications: 2
check: on

workload:
  - name: writers
    arrival: { poisson: { rate: 5k/s } }
  - name: readers
    arrival: { poisson: { rate: 1k/s } }
    mix: { read: 90%, tail: 10% }

faults:
  - { at: 1s, for: 1500ms, crash: storage-1 }
  - { at: 4s, crash: orderer-1 }

expect:
  - append.outage < 2500ms
  - append.recovery < 3s
  - append.failed = 0
