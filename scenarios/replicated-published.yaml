# yaml-language-server: $schema=./scenario.schema.json
#
# Do state machines on a log reach the published throughput? The first two variants follow the CORFU paper:
# ten replicas apply commands of 512 B, with eight commands or one command per record. We do not know
# how many commands share a record. The third variant follows the Tango paper: 18 replicas serve reads during
# a steady load of writes.
#
# The CORFU model is not calibrated, and the simulated hosts are newer than those of the papers.
name: replicated-published
summary: Commands and reads per second of replicas on CORFU, in the setups of two papers
system: replicated-counter
seed: 1
duration: 200ms
warmup: 200ms
settings:
  log: corfu
  corfuChains: 16
  servers: 10
  replicas: 10
  durable: off
  snapshotEvery: 0s
  maxReadsInFlight: 1000

workload:
  - { name: clients, arrival: { closedLoop: { clients: 1000 } }, mix: { add: 100% } }

variants:
  - { name: 8 commands a record }
  - { name: 1 command a record, set: { settings.recordSize: 512B, settings.maxAppendsInFlight: 100 } }
  - name: reads beside writes
    set:
      system: replicated-kv
      settings.servers: 18
      settings.replicas: 18
      workload:
        - { name: writers, arrival: { poisson: { rate: 10k/s } }, mix: { put: 100% } }
        - { name: readers, arrival: { closedLoop: { clients: 2000 } }, mix: { get: 100% } }
      expect: [put.failed = 0, get.failed = 0]
expect: [add.failed = 0]
