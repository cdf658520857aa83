# yaml-language-server: $schema=./scenario.schema.json
#
# Latency through a planned reconfiguration: the operator moves the log to three other sequencers under load.
# It follows a microbenchmark of the Boki paper, but the workload is our guess, and we have no published values
# for it (docs/results/reproducing.md).
#
# The controller seals the old metalog and publishes a new view. Nothing has crashed, so no failure detector
# has to time out first; `primary-crash` shows that case.
name: logbook-reconfiguration
summary: Append and read latency while the operator replaces all sequencers
warmup: 100ms
duration: 600ms
replications: 5
cluster: { engines: 8, storages: 3, sequencers: 3, spareSequencers: 3 }
boki:
  localCut: 300us
  globalCut: 300us
  engineThreads: 4
  storageThreads: 2
  sequencerThreads: 2
  engineCache: on
# Readers and writers are separate clients. A client that did both would stop reading while its append is
# blocked.
workload:
  - name: writers
    arrival: { closedLoop: { clients: 16 } }
    mix: { append: 100% }
  - name: readers
    arrival: { closedLoop: { clients: 16 } }
    mix: { checkTail: 100% }
reconfigure:
  - { at: 400ms, sequencers: [4, 5, 6] }
expect:
  - append.failed = 0
