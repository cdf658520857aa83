# yaml-language-server: $schema=./scenario.schema.json
#
# A log on a Raft group of three nodes, with a crash of a follower and then of the leader.
#
# An append takes four network hops and one disk write. The follower's crash causes no outage. The leader's
# crash stops appends until an election timeout of one to two seconds has passed. Reads continue at any node.
#
# The Raft model is not calibrated (docs/results/studies.md).
name: raft
summary: "Raft: latency of appends and reads, and crashes of a follower and of the leader"
system: raft
seed: 1
duration: 6s
warmup: 500ms
replications: 2
check: on

workload:
  - name: writers
    arrival: { closedLoop: { clients: 16 } }
  - name: readers
    arrival: { poisson: { rate: 2k/s } }
    mix: { read: 90%, tail: 10% }

faults:
  - { at: 1s, for: 500ms, crash: node-3 }
  - { at: 2s, crash: node-1 }

expect:
  - append.outage < 2500ms
  - append.recovery < 3s
  - append.failed = 0
