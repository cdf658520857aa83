# yaml-language-server: $schema=./scenario.schema.json
#
# Latency against load of HipsterShop on one worker server, as on slide 58 of the Nightcore talk. The highest
# loads of each system have no measurement, and show where the model saturates. All variants take several CPU minutes.
#
# Nightcore has the artifact's settings, as in published-hipstershop. Our guesses:
#
# - Nightcore's pools have the sizes that the authors' logs show at the highest load of that scenario.
# - The other systems have the same machines and the same wrk2 connections, and no limit from those pools.
#
# The measured values are calibration points: the model was tuned on them (docs/results/calibration.md).
name: nightcore-one-server-hipstershop
summary: HipsterShop on one server from light load to saturation, beside the Nightcore talk
system: nightcore
profile: published
application: apps/hipstershop.yaml
duration: 4s
warmup: 3s
cluster: { nodes: 1, coresPerNode: 8, gatewayCores: 8, serviceCores: 8 }
nightcore:
  engineThreads: 1
  connectionsPerThread: 32
  gatewayThreads: 4
  maxRunningPerNode: 48
  balancing: leastLoad
  rateExponent: 0.8
  engineFirst: on
pools: { ProductCatalog: 24, Ad: 32, home: 27, product: 32, viewCart: 29, Recommendation: 15, Cart: 12 }
measuredFile: ../data/talks/nightcore-one-server-hipstershop.csv
workload:
  - name: wrk2
    arrival: { timetable: { rate: 1k/s, connections: 64, threads: 4 } }
variants:
  - name: Nightcore, 1,400/s
    set: { workload.wrk2.arrival.timetable.rate: 1400/s }
  - name: Nightcore, 1,500/s
    set: { workload.wrk2.arrival.timetable.rate: 1500/s }
  - name: Nightcore, 1,600/s
    set: { workload.wrk2.arrival.timetable.rate: 1600/s }
  - name: Nightcore, 1,700/s
    set: { workload.wrk2.arrival.timetable.rate: 1700/s }
  - name: Nightcore, 1,800/s
    set: { workload.wrk2.arrival.timetable.rate: 1800/s }
  - name: Nightcore, 1,900/s
    set: { workload.wrk2.arrival.timetable.rate: 1900/s }
  - name: Nightcore, 2,000/s
    set: { workload.wrk2.arrival.timetable.rate: 2000/s }
  - name: Nightcore, 2,100/s
    set: { workload.wrk2.arrival.timetable.rate: 2100/s }
  - name: Nightcore, 2,200/s
    set: { workload.wrk2.arrival.timetable.rate: 2200/s }
  - name: Nightcore, 2,300/s
    set: { workload.wrk2.arrival.timetable.rate: 2300/s }
  - name: Nightcore, 2,400/s
    set: { workload.wrk2.arrival.timetable.rate: 2400/s }
  - name: Nightcore, 2,500/s
    set: { workload.wrk2.arrival.timetable.rate: 2500/s }
  - name: Nightcore, 2,600/s
    set: { workload.wrk2.arrival.timetable.rate: 2600/s }
  - name: Nightcore, 2,700/s
    set: { workload.wrk2.arrival.timetable.rate: 2700/s }
  - name: Nightcore, 2,800/s
    set: { workload.wrk2.arrival.timetable.rate: 2800/s }
  - name: Nightcore, 2,900/s
    set: { workload.wrk2.arrival.timetable.rate: 2900/s }
  - name: Nightcore, 3,000/s
    set: { workload.wrk2.arrival.timetable.rate: 3000/s }
  - name: Nightcore, 3,100/s
    set: { workload.wrk2.arrival.timetable.rate: 3100/s }
  - name: Nightcore, 3,200/s
    set: { workload.wrk2.arrival.timetable.rate: 3200/s }
  - name: Nightcore, 3,300/s
    set: { workload.wrk2.arrival.timetable.rate: 3300/s }
  - name: Nightcore, 3,400/s
    set: { workload.wrk2.arrival.timetable.rate: 3400/s }
  - name: Nightcore, 3,500/s
    set: { workload.wrk2.arrival.timetable.rate: 3500/s }
  - name: Nightcore, 3,600/s
    set: { workload.wrk2.arrival.timetable.rate: 3600/s }
  - name: Nightcore, 3,700/s
    set: { workload.wrk2.arrival.timetable.rate: 3700/s }
  - name: Nightcore, 3,800/s
    set: { workload.wrk2.arrival.timetable.rate: 3800/s }
  - name: Nightcore, 3,900/s
    set: { workload.wrk2.arrival.timetable.rate: 3900/s }
  - name: Nightcore, 4,000/s
    set: { workload.wrk2.arrival.timetable.rate: 4000/s }
  - name: Nightcore, 4,100/s
    set: { workload.wrk2.arrival.timetable.rate: 4100/s }
  - name: RPC servers, 800/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 800/s }
  - name: RPC servers, 900/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 900/s }
  - name: RPC servers, 1,000/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 1000/s }
  - name: RPC servers, 1,100/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 1100/s }
  - name: RPC servers, 1,200/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 1200/s }
  - name: RPC servers, 1,300/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 1300/s }
  - name: RPC servers, 1,400/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 1400/s }
  - name: RPC servers, 1,500/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 1500/s }
  - name: RPC servers, 1,600/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 1600/s }
  - name: RPC servers, 1,700/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 1700/s }
  - name: RPC servers, 1,800/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 1800/s }
  - name: RPC servers, 1,900/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 1900/s }
  - name: RPC servers, 2,000/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 2000/s }
  - name: RPC servers, 2,100/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 2100/s }
  - name: RPC servers, 2,200/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 2200/s }
  - name: RPC servers, 2,300/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 2300/s }
  - name: RPC servers, 2,400/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 2400/s }
  - name: RPC servers, 2,500/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 2500/s }
  - name: RPC servers, 2,600/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 2600/s }
  - name: OpenFaaS, 500/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 500/s }
  - name: OpenFaaS, 600/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 600/s }
  - name: OpenFaaS, 700/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 700/s }
  - name: OpenFaaS, 800/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 800/s }
  - name: OpenFaaS, 900/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 900/s }
  - name: OpenFaaS, 1,000/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 1000/s }
  - name: OpenFaaS, 1,100/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 1100/s }
  - name: OpenFaaS, 1,200/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 1200/s }
  - name: OpenFaaS, 1,300/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 1300/s }
  - name: OpenFaaS, 1,400/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 1400/s }
