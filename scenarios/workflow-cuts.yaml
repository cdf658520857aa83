# yaml-language-server: $schema=./scenario.schema.json
#
# How much of a workflow's time is the log's ordering? Each step of a workflow waits for an append, and each append for two cuts.
#
# A review has 18 appends in a row. With cuts every 100 us it takes 22 ms at the median, with 300 us, as published, 26 ms, with 1 ms 42 ms and with 2 ms 66 ms: every ms between cuts
# costs 23 ms, and even the slowest log is faster than Beldi, which takes 100 ms.
name: workflow-cuts
summary: Movie reviews on BokiFlow with the log's cuts from 100 us to 2 ms apart, and on Beldi
system: nightcore-boki
application: apps/movie.yaml
warmup: 500ms
duration: 5s
cluster: { nodes: 4, coresPerNode: 8 }
log: { storages: 3, sequencers: 3 }
boki: { engineCache: on }
workload:
  - { name: reviewers, arrival: { constantRate: { rate: 100/s } } }
variants:
  - { name: cuts=100us, set: { boki.localCut: 100us, boki.globalCut: 100us } }
  - { name: cuts=300us, set: { boki.localCut: 300us, boki.globalCut: 300us } }
  - { name: cuts=1ms, set: { boki.localCut: 1ms, boki.globalCut: 1ms } }
  - { name: cuts=2ms, set: { boki.localCut: 2ms, boki.globalCut: 2ms } }
  - { name: Beldi, set: { workflows.library: beldi } }
expect:
  - request.failed = 0
