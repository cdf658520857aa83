# yaml-language-server: $schema=./scenario.schema.json
#
# Two-phase commit, a teaching system (docs/models/teaching.md).
#
# A commit takes four network hops and two disk syncs in sequence. About one transaction in five aborts,
# because a participant votes no. No transaction commits while the coordinator is down.
name: two-phase-commit
summary: "Two-phase commit: transactions, and a crash of the coordinator"
system: two-phase-commit
seed: 1
duration: 4s
warmup: 0s
check: on

workload:
  - name: clients
    arrival: { poisson: { rate: 200/s } }
    mix: { transact: 100% }

faults:
  - { at: 1s, for: 300ms, crash: coordinator-1 }

expect:
  - transact.count > 200
  - transact.p50 < 10ms
