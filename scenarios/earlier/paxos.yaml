# yaml-language-server: $schema=../scenario.schema.json
#
# The set-up of paxos in version 0.22, with no warm-up, so that the writes are measured. A command uses it if its
# overrides fit only this set-up (docs/reference/compatibility.md).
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
