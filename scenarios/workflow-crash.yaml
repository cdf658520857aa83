# yaml-language-server: $schema=./scenario.schema.json
#
# What does a crash cost workflows? One of four worker servers loses power for two seconds.
#
# About 6% of the requests fail on each library, so compare the p99 latencies. On BokiFlow, only three of the
# four servers index the log. The fourth sends its reads to the others, and retries those that went to the
# crashed server after `boki.readRetry`. `--set boki.indexReplicas=4` removes that tail. Beldi does not use
# the log.
name: workflow-crash
summary: Workflows on BokiFlow, Beldi and a baseline while a worker server is without power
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
  - { at: 2s, for: 2s, crash: engine-2 }
variants:
  - { name: BokiFlow }
  - { name: Beldi, set: { workflows.library: beldi } }
  - { name: no guarantee, set: { workflows.library: unsafe } }
