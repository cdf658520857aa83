# yaml-language-server: $schema=./scenario.schema.json
#
# How much of a workflow's latency is the log's ordering?
#
# Each step of a workflow waits for an append, and each append waits for a local and a global cut. A review
# makes its appends in sequence, so its latency grows linearly with the cut interval. The paper's deployment
# uses 300 us. Beldi does not use the log and serves as the baseline.
name: workflow-cuts
summary: Movie reviews on BokiFlow with cut intervals of 100 us to 2 ms, and on Beldi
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
