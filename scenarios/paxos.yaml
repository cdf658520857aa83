# yaml-language-server: $schema=./scenario.schema.json
#
# Single-decree Paxos, a teaching system (docs/models/teaching.md).
#
# Two clients compete to write the register. At most one write succeeds, and the others time out. The readers
# start later, and each read returns the chosen value after one round trip.
name: paxos
summary: "Single-decree Paxos: competing writes, then reads of the chosen value"
system: paxos
seed: 1
duration: 1s
warmup: 0s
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
  - write.count = 1
  - read.p99 < 1ms
