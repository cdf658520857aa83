# yaml-language-server: $schema=./scenario.schema.json
#
# Erwin (LazyLog) under load, with a crash of one replica.
#
# Erwin acknowledges an `append` once all replicas hold it in memory, which takes two network hops, and orders
# it later. A `place` also waits for the record's position, so it takes longer. After the crash, appends stop
# until a new view excludes the replica.
#
# The Erwin model is not calibrated (docs/results/studies.md).
name: erwin
summary: "Erwin (LazyLog): appends with and without a position, and a crash of a replica"
system: erwin
seed: 1
duration: 4s
warmup: 500ms
replications: 2
check: on

workload:
  - name: writers
    arrival: { poisson: { rate: 5k/s } }
    mix: { append: 80%, place: 20% }
  - name: readers
    arrival: { poisson: { rate: 1k/s } }
    mix: { read: 90%, tail: 10% }

faults:
  - { at: 1500ms, crash: replica-1 }

expect:
  - append.outage < 1500ms
  - append.recovery < 2s
  - append.failed = 0
