# yaml-language-server: $schema=./scenario.schema.json
#
# How long does a crashed server take to rebuild its state? The sweep moves the crash, and the operation
# `comeBack` measures the recovery. Without snapshots, the server replays the whole log. With snapshots, in a
# separate store or in the log itself, it replays only the records after the latest snapshot.
#
# The log is Raft, whose model is not calibrated.
name: replicated-recovery
summary: Recovery time of a replica, by the age of the last snapshot
system: replicated-kv
seed: 1
duration: 4500ms
warmup: 200ms

workload:
  - { name: users, arrival: { poisson: { rate: 4k/s } }, mix: { put: 50%, getStale: 50% } }

faults:
  - { at: 500ms, for: 50ms, crash: server-1 }

variants:
  - { name: no snapshots, set: { settings.snapshotEvery: 0s } }
  - { name: in a store, set: { settings.snapshotEvery: 200ms } }
  - { name: in the log, set: { settings.snapshotEvery: 200ms, settings.snapshotsIn: log } }
sweep:
  path: faults.0.at
  label: crash
  values: [500ms, 1s, 2s, 4s]
expect:
  - put.failed = 0
