# yaml-language-server: $schema=./scenario.schema.json
#
# What does it cost to read the newest record of a log (`latest`), and an older one (`read`)?
#
# To read the newest record, a client first finds the tail. Erwin's readers must also wait until new records
# have positions. Scalog's clients do not know which shard holds an older record, which slows those reads.
#
# The writers crash in the middle of their appends. This affects only CORFU's readers, which wait at each hole
# for a timeout and then fill it.
#
# These models are not calibrated. Use them to compare designs, not implementations (docs/results/studies.md).
name: logs-reads
summary: Reads of new and old records in four uncalibrated shared logs, with a crash of the writers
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
