# yaml-language-server: $schema=./scenario.schema.json
#
# Is one large state machine slower than many small ones on the same log? Each replica applies commands
# sequentially, so the CPU time of a command limits a single state machine. Splitting the state spreads that
# work over the servers, but every server still reads the whole log.
#
# The log is CORFU, whose model is not calibrated.
name: replicated-split
summary: One big state machine on a shared log against many small ones
system: replicated-kv
seed: 1
duration: 300ms
warmup: 200ms
settings: { log: corfu, corfuChains: 6, servers: 12, applyCost: 100us }

workload:
  - { name: users, arrival: { closedLoop: { clients: 512 } }, mix: { put: 100% } }

variants:
  - { name: one machine, set: { settings.machines: 1 } }
  - { name: two machines, set: { settings.machines: 2 } }
  - { name: four machines, set: { settings.machines: 4 } }
  - { name: 48 machines, set: { settings.machines: 48 } }
expect:
  - put.failed = 0
