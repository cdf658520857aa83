# yaml-language-server: $schema=./scenario.schema.json
#
# Latency against load of the movie review workflows, as on slide 53 of the Boki talk. The set-up is the artifact's, as in
# published-movie. Each variant measures at least 1,000 requests, and all together take several CPU minutes.
#
# Our guess: the unsafe baseline ran on the same machines.
name: workflows-compared
summary: Movie reviews on BokiFlow, Beldi and a baseline up to 400 requests/s, beside the Boki talk
system: nightcore-boki
application: apps/movie.yaml
warmup: 1s
duration: 20s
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
measuredFile: ../data/talks/workflows-compared.csv
workload:
  - { name: wrk2, arrival: { constantRate: { rate: 50/s } } }
variants:
  - name: BokiFlow, 50/s
    set: { workflows.library: bokiflow, workload.wrk2.arrival.constantRate.rate: 50/s, duration: 20s }
  - name: BokiFlow, 100/s
    set: { workflows.library: bokiflow, workload.wrk2.arrival.constantRate.rate: 100/s, duration: 15s }
  - name: BokiFlow, 150/s
    set: { workflows.library: bokiflow, workload.wrk2.arrival.constantRate.rate: 150/s, duration: 10s }
  - name: BokiFlow, 200/s
    set: { workflows.library: bokiflow, workload.wrk2.arrival.constantRate.rate: 200/s, duration: 8s }
  - name: BokiFlow, 250/s
    set: { workflows.library: bokiflow, workload.wrk2.arrival.constantRate.rate: 250/s, duration: 6s }
  - name: BokiFlow, 300/s
    set: { workflows.library: bokiflow, workload.wrk2.arrival.constantRate.rate: 300/s, duration: 5s }
  - name: BokiFlow, 350/s
    set: { workflows.library: bokiflow, workload.wrk2.arrival.constantRate.rate: 350/s, duration: 5s }
  - name: BokiFlow, 400/s
    set: { workflows.library: bokiflow, workload.wrk2.arrival.constantRate.rate: 400/s, duration: 5s }
  - name: Beldi, 50/s
    set: { workflows.library: beldi, workload.wrk2.arrival.constantRate.rate: 50/s, duration: 20s }
  - name: Beldi, 100/s
    set: { workflows.library: beldi, workload.wrk2.arrival.constantRate.rate: 100/s, duration: 15s }
  - name: Beldi, 150/s
    set: { workflows.library: beldi, workload.wrk2.arrival.constantRate.rate: 150/s, duration: 10s }
  - name: Beldi, 200/s
    set: { workflows.library: beldi, workload.wrk2.arrival.constantRate.rate: 200/s, duration: 8s }
  - name: unsafe baseline, 50/s
    set: { workflows.library: unsafe, workload.wrk2.arrival.constantRate.rate: 50/s, duration: 20s }
  - name: unsafe baseline, 100/s
    set: { workflows.library: unsafe, workload.wrk2.arrival.constantRate.rate: 100/s, duration: 15s }
  - name: unsafe baseline, 150/s
    set: { workflows.library: unsafe, workload.wrk2.arrival.constantRate.rate: 150/s, duration: 10s }
  - name: unsafe baseline, 200/s
    set: { workflows.library: unsafe, workload.wrk2.arrival.constantRate.rate: 200/s, duration: 8s }
  - name: unsafe baseline, 250/s
    set: { workflows.library: unsafe, workload.wrk2.arrival.constantRate.rate: 250/s, duration: 6s }
  - name: unsafe baseline, 300/s
    set: { workflows.library: unsafe, workload.wrk2.arrival.constantRate.rate: 300/s, duration: 5s }
  - name: unsafe baseline, 350/s
    set: { workflows.library: unsafe, workload.wrk2.arrival.constantRate.rate: 350/s, duration: 5s }
  - name: unsafe baseline, 400/s
    set: { workflows.library: unsafe, workload.wrk2.arrival.constantRate.rate: 400/s, duration: 5s }
