# yaml-language-server: $schema=./scenario.schema.json
#
# Single-decree Paxos, a teaching system (docs/models/teaching.md).
#
# Two clients compete to write the register. The invariants check that only one value is chosen. The readers
# start later, and each read returns the chosen value after one round trip.
#
# This small model does not reply to a write that loses, and a report would count its timeout as a failure. The
# writes therefore happen during the warm-up. `--set warmup=0s` shows them: one succeeds, and the others time out.
name: paxos
summary: "Single-decree Paxos: competing writes, then reads of the chosen value"
system: paxos
seed: 1
duration: 1s
warmup: 150ms
check: on

workload:
  - name: first
    arrival: { poisson: { rate: 200/s } }
    stop: 20ms
    mix: { write: 100% }
  - name: second
    arrival: { poisson: { rate: 200/s } }
    stop: 20ms
    mix: { write: 100% }
  - name: readers
    arrival: { poisson: { rate: 1k/s } }
    start: 50ms
    mix: { read: 100% }

expect:
  - read.p99 < 1ms
