# yaml-language-server: $schema=./scenario.schema.json
#
# Functions that use the shared log, end to end.
#
# A client sends an HTTP request to Nightcore's gateway, and an engine dispatches the call to a worker. The
# function appends to or reads from Boki's log through the same engine. A deposit also calls a second
# function, whose reads see every record that its caller has seen.
name: functions-on-log
summary: Functions that append to and read from the shared log, called over HTTP
system: nightcore-boki
application: apps/ledger.yaml
duration: 2s
warmup: 500ms
check: on
cluster: { nodes: 4, coresPerNode: 8 }
workload:
  - name: clients
    arrival: { poisson: { rate: 4k/s, connections: 400 } }
    mix: branch
expect:
  - request.p50 < 4ms
  - request.failed = 0
