# yaml-language-server: $schema=./scenario.schema.json
#
# Which single fault hurts Boki most, and which one hurts Raft most? The scenario has no faults of its own:
#
#     npx bokisim sweep fault-matrix --faults
#
# Both logs have six paced writers, and suspect a node after 500 ms. Raft's model is not calibrated.
name: fault-matrix
summary: Boki and Raft under one light load, for sweep --faults
seed: 1
duration: 4s
warmup: 500ms

workload:
  - name: writers
    arrival: { paced: { clients: 6, interval: 20ms } }
    mix: { append: 100% }

variants:
  - name: Boki
    set:
      cluster: { engines: 3, storages: 4, sequencers: 3, spareSequencers: 1 }
      boki.zookeeperSessionTimeout: 500ms
  - name: Raft
    set: { system: raft, settings: { electionTimeout: 500ms, durable: on } }
