# yaml-language-server: $schema=./scenario.schema.json
#
# Does throughput grow with more servers, more storage units, or both? Servers answer stale reads from their
# own state, but every server also reads the whole log, which loads the storage units.
#
# The log is CORFU, whose model is not calibrated.
name: replicated-scaling
summary: Throughput of a replicated store with more servers, more log storage, or both
system: replicated-kv
seed: 1
duration: 200ms
warmup: 200ms
settings: { log: corfu, servers: 3, replicas: 3, corfuChains: 1 }

workload:
  - { name: users, arrival: { closedLoop: { clients: 256 } }, mix: { put: 10%, getStale: 90% } }

variants:
  - { name: "3 servers, 3 units" }
  - { name: "9 servers, 3 units", set: { settings.servers: 9, settings.replicas: 9 } }
  - { name: "3 servers, 9 units", set: { settings.corfuChains: 3 } }
  - name: "9 servers, 9 units"
    set: { settings.servers: 9, settings.replicas: 9, settings.corfuChains: 3 }
expect:
  - put.failed = 0
