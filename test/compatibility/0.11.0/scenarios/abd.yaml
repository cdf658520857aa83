#
# The ABD register, a teaching system (docs/models/teaching.md).
#
# Reads and writes both take two round trips. There is no leader, so no operation fails or waits while one of
# the three replicas is cut off.
name: abd
summary: "The ABD register: reads and writes while one replica is cut off"
system: abd
seed: 1
duration: 3s
warmup: 0s
check: on

workload:
  - name: clients
    arrival: { poisson: { rate: 1k/s } }
    mix: { read: 50%, write: 50% }

faults:
  - { at: 1s, for: 500ms, partition: replica-1 }

expect:
  - read.failed = 0
  - write.failed = 0
  - write.max < 10ms
