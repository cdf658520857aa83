# yaml-language-server: $schema=./scenario.schema.json
#
# Latency against load of travel reservation, as on slide 53 of the Boki talk. The set-up is the artifact's, as in
# published-travel, so BokiFlow's scans find nothing. Each variant measures at least 1,000 requests.
#
# Our guess: the unsafe baseline ran on the same machines, and its scans found hotels.
#
# The values at 100 and 200 requests/s are calibration points. Nothing may be tuned on the others
# (docs/results/validation.md).
name: workflows-compared-travel
summary: Travel reservation on BokiFlow, Beldi and a baseline up to 700 requests/s, beside the Boki talk
system: nightcore-boki
application: apps/travel.yaml
warmup: 1s
duration: 6s
cluster: { nodes: 8, coresPerNode: 8, dynamodbTableLimits: on }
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
  - name: BokiFlow, 100/s
    set: { workflows.emptyScans: on, workload.wrk2.arrival.constantRate.rate: 100/s, duration: 10s }
  - name: BokiFlow, 200/s
    set: { workflows.emptyScans: on, workload.wrk2.arrival.constantRate.rate: 200/s }
  - name: BokiFlow, 300/s
    set: { workflows.emptyScans: on, workload.wrk2.arrival.constantRate.rate: 300/s }
  - name: BokiFlow, 400/s
    set: { workflows.emptyScans: on, workload.wrk2.arrival.constantRate.rate: 400/s }
  - name: BokiFlow, 500/s
    set: { workflows.emptyScans: on }
  - name: BokiFlow, 600/s
    set: { workflows.emptyScans: on, workload.wrk2.arrival.constantRate.rate: 600/s }
  - name: BokiFlow, 700/s
    set: { workflows.emptyScans: on, workload.wrk2.arrival.constantRate.rate: 700/s }
  - name: Beldi, 100/s
    set: { workflows.library: beldi, workload.wrk2.arrival.constantRate.rate: 100/s, duration: 10s }
  - name: Beldi, 200/s
    set: { workflows.library: beldi, workload.wrk2.arrival.constantRate.rate: 200/s }
  - name: Beldi, 300/s
    set: { workflows.library: beldi, workload.wrk2.arrival.constantRate.rate: 300/s }
  - name: Beldi, 400/s
    set: { workflows.library: beldi, workload.wrk2.arrival.constantRate.rate: 400/s }
  - name: Beldi, 500/s
    set: { workflows.library: beldi }
  - name: unsafe baseline, 100/s
    set: { workflows.library: unsafe, workload.wrk2.arrival.constantRate.rate: 100/s, duration: 10s }
  - name: unsafe baseline, 200/s
    set: { workflows.library: unsafe, workload.wrk2.arrival.constantRate.rate: 200/s }
  - name: unsafe baseline, 300/s
    set: { workflows.library: unsafe, workload.wrk2.arrival.constantRate.rate: 300/s }
  - name: unsafe baseline, 400/s
    set: { workflows.library: unsafe, workload.wrk2.arrival.constantRate.rate: 400/s }
  - name: unsafe baseline, 500/s
    set: { workflows.library: unsafe }
  - name: unsafe baseline, 600/s
    set: { workflows.library: unsafe, workload.wrk2.arrival.constantRate.rate: 600/s }
  - name: unsafe baseline, 700/s
    set: { workflows.library: unsafe, workload.wrk2.arrival.constantRate.rate: 700/s }
