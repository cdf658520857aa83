# yaml-language-server: $schema=./scenario.schema.json
#
# What does a crash cost workflows? One of four worker servers loses its power for two seconds.
#
# Few requests fail: 2 on BokiFlow, 5 on Beldi, of 770. But workflows on BokiFlow have a log in common: while the server is gone, reads of it take up to 0.29 s on the others
# as well, and a workflow makes many. The 99th percentile is 0.8 s, and on Beldi, where servers have only the store in common, 0.2 s.
name: workflow-crash
summary: Workflows while a worker server is without power, on BokiFlow, on Beldi and without a guarantee
system: nightcore-boki
application: apps/travel.yaml
warmup: 500ms
duration: 8s
cluster: { nodes: 4, coresPerNode: 8 }
log: { storages: 3, sequencers: 3 }
boki: { engineCache: on }
workload:
  - { name: travellers, arrival: { poisson: { rate: 100/s } }, mix: travellers }
faults:
  - { at: 2s, for: 2s, crash: { of: engine-2, host: off } }
variants:
  - { name: BokiFlow }
  - { name: Beldi, set: { workflows.library: beldi } }
  - { name: no guarantee, set: { workflows.library: unsafe } }
