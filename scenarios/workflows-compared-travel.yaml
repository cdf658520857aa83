# yaml-language-server: $schema=./scenario.schema.json
#
# Travel reservation at 500 requests/s, the highest load on slide 53 of the Boki talk. The set-up is the artifact's, as in
# published-travel, so BokiFlow's scans find nothing.
name: workflows-compared-travel
summary: Travel reservation on BokiFlow and Beldi at 500 requests/s, beside the Boki talk
system: nightcore-boki
application: apps/travel.yaml
warmup: 1s
duration: 6s
cluster: { nodes: 8, coresPerNode: 8 }
nightcore: { engineThreads: 4, gatewayThreads: 2, balancing: roundRobin, rateExponent: 0.8 }
log: { storages: 3, sequencers: 3 }
boki:
  localCut: 300us
  globalCut: 300us
  metalogReplicas: 3
  userlogReplicas: 3
  indexReplicas: 8
  storageThreads: 2
  sequencerThreads: 2
  engineCache: on
  propagateAuxData: on
measuredFile: ../data/talks/workflows-compared-travel.csv
workload:
  - { name: wrk2, arrival: { constantRate: { rate: 500/s } }, mix: travellers }
variants:
  - { name: "BokiFlow, 500/s", set: { workflows.emptyScans: on } }
  - { name: "Beldi, 500/s", set: { workflows.library: beldi } }
