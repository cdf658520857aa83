# yaml-language-server: $schema=./scenario.schema.json
#
# What does a read cost near the end of a log, and far behind it? The newest record takes 0.34 to 0.36 ms in a replicated leader, Scalog and CORFU: ask where
# the log ends, then read. In Erwin it takes 0.86 ms: a new record has no position yet, and readers wait for that. Older ones take 0.09 ms in all but Scalog,
# whose clients do not know which shard has them (0.13 ms).
#
# When writers die in the middle of their appends, only CORFU's readers notice: they wait up to 100 ms at the hole that is left, then fill it.
#
# These models are not calibrated. Use them to compare designs, not implementations (docs/results/studies.md).
name: logs-reads
summary: "Reads of the newest and of older records in four shared logs, also when writers die"
system: corfu
seed: 1
duration: 1s
warmup: 100ms

workload:
  - name: writers
    arrival: { poisson: { rate: 20k/s } }
    mix: { append: 100% }
  - name: readers
    arrival: { poisson: { rate: 2k/s } }
    mix: { latest: 50%, read: 50% }

faults:
  - { at: 300ms, for: 200ms, crash: client-writers }

variants:
  - { name: CORFU, set: { settings: { durable: off, recordSize: 1KiB, retryWait: 100us } } }
  - name: Scalog
    set: { system: scalog, settings: { durable: off, recordSize: 1KiB, reportEvery: 300us, cutEvery: 300us } }
  - { name: Raft, set: { system: raft, settings: { durable: off, recordSize: 1KiB } } }
  - { name: Erwin, set: { system: erwin, settings: { durable: off, recordSize: 1KiB } } }

expect:
  - latest.failed = 0
  - read.failed = 0
