# yaml-language-server: $schema=./scenario.schema.json
#
# The primary sequencer crashes, as in primary-crash, but Boki behaves like the released code. The P numbers
# refer to docs/reference/defects.md.
#
# The release has no failure detection (P8) and no timeouts (P10), so appends stop until an operator acts.
# Here the operator reconfigures the log onto the three remaining sequencers after three seconds.
#
# Few reads complete after that. Reads that were in flight when the view ended never get a response (P1, P4),
# and their clients stay blocked.
name: published-primary-crash
summary: "The primary sequencer crashes with the released code: appends stop until an operator steps in"
seed: 1
duration: 6s
warmup: 500ms
replications: 1

cluster: { engines: 8, storages: 3, sequencers: 3, spareSequencers: 1, workersPerEngine: 64 }
boki:
  localCut: 300us
  globalCut: 300us
  indexReplicas: 8
  engineCache: on
  engineThreads: 4
  storageThreads: 2
  sequencerThreads: 2
  gatewayThreads: 2
  gatewayBalancing: roundRobin

workload:
  - name: producers
    arrival: { paced: { clients: 128, interval: 6ms } }
    recordSize: 1KiB
    tags: { count: 100, zipf: 0.9 }
    tagsPerRecord: 2
  - name: readers
    arrival: { paced: { clients: 16, interval: 10ms } }
    mix: { readPrev: 60%, readNext: 40% }
    tags: { count: 100, zipf: 0.9 }
    read: { recent: 1000 }

profile: published
faults:
  - { at: 1500ms, crash: sequencer-1 }
reconfigure:
  - { at: 4500ms, sequencers: [2, 3, 4] }

expect:
  - append.outage > 3s
