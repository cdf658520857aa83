# yaml-language-server: $schema=./scenario.schema.json
#
# CORFU under load, with a crash of its sequencer.
#
# A client gets a position from the sequencer and writes the record to a chain of storage units itself. After
# the crash, appends stop until a manager detects the failure, seals the units and installs a new sequencer.
# Reads of existing records continue.
#
# The CORFU model is not calibrated (docs/results/studies.md).
name: corfu
summary: "CORFU: latency of appends and reads, and a crash of the sequencer"
system: corfu
seed: 1
duration: 4s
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
  - { at: 1500ms, crash: sequencer-1 }

expect:
  - append.outage < 1500ms
  - append.recovery < 2s
  - append.failed = 0
