# yaml-language-server: $schema=./scenario.schema.json
#
# Latency against load of MovieReview on one worker server, as on slide 58 of the Nightcore talk.
# All variants take several CPU minutes.
#
# Nightcore has the artifact's settings, as in published-moviereview. Our guesses:
#
# - Pool sizes are those of the nearest load of that scenario. Documents grow in proportion to the load.
# - The other systems have the same machines and the same wrk2 connections, and no limit from those pools.
#
# Nightcore's values from 1,000 to 1,600 requests/s are calibration points. The others were withheld while the model
# was tuned, and nothing may be tuned on them (docs/results/validation.md).
name: nightcore-one-server-moviereview
summary: MovieReview on one server from light load to saturation, beside the Nightcore talk
system: nightcore
profile: published
application: apps/moviereview.yaml
duration: 5s
warmup: 3s
cluster:
  nodes: 1
  coresPerNode: 8
  gatewayCores: 8
  serviceCores: 8
  webServers: 4
  gatewayConnections: 192
nightcore:
  engineThreads: 2
  connectionsPerThread: 16
  gatewayThreads: 2
  maxRunningPerNode: 40
  balancing: leastLoad
  rateExponent: 0.7
  engineFirst: on
measuredFile: ../data/talks/nightcore-one-server-moviereview.csv
workload:
  - name: wrk2
    arrival: { timetable: { rate: 1k/s, connections: 48, threads: 4 } }
variants:
  - name: Nightcore, 600/s
    set:
      pools: &pools1000 { MovieId: 9, Rating: 9, ComposeReview: 24 }
      workload.wrk2.arrival.timetable.rate: 600/s
      variables.reviews: 68
  - name: Nightcore, 700/s
    set: { pools: *pools1000, workload.wrk2.arrival.timetable.rate: 700/s, variables.reviews: 79 }
  - name: Nightcore, 800/s
    set: { pools: *pools1000, workload.wrk2.arrival.timetable.rate: 800/s, variables.reviews: 91 }
  - name: Nightcore, 900/s
    set: { pools: *pools1000, workload.wrk2.arrival.timetable.rate: 900/s, variables.reviews: 102 }
  - name: Nightcore, 1,000/s
    set: { pools: *pools1000, workload.wrk2.arrival.timetable.rate: 1000/s, variables.reviews: 115 }
  - name: Nightcore, 1,100/s
    set: { pools: *pools1000, workload.wrk2.arrival.timetable.rate: 1100/s, variables.reviews: 125 }
  - name: Nightcore, 1,200/s
    set:
      pools: &pools1400 { MovieId: 10, Rating: 9, ComposeReview: 24 }
      workload.wrk2.arrival.timetable.rate: 1200/s
      variables.reviews: 136
  - name: Nightcore, 1,300/s
    set: { pools: *pools1400, workload.wrk2.arrival.timetable.rate: 1300/s, variables.reviews: 148 }
  - name: Nightcore, 1,400/s
    set: { pools: *pools1400, workload.wrk2.arrival.timetable.rate: 1400/s, variables.reviews: 160 }
  - name: Nightcore, 1,500/s
    set:
      pools: &pools1600 { MovieId: 14, Rating: 12, ComposeReview: 24, MovieReview: 9 }
      workload.wrk2.arrival.timetable.rate: 1500/s
      variables.reviews: 170
  - name: Nightcore, 1,600/s
    set: { pools: *pools1600, workload.wrk2.arrival.timetable.rate: 1600/s, variables.reviews: 180 }
  - name: Nightcore, 1,700/s
    set: { pools: *pools1600, workload.wrk2.arrival.timetable.rate: 1700/s, variables.reviews: 193 }
  - name: Nightcore, 1,800/s
    set: { pools: *pools1600, workload.wrk2.arrival.timetable.rate: 1800/s, variables.reviews: 204 }
  - name: Nightcore, 1,900/s
    set: { pools: *pools1600, workload.wrk2.arrival.timetable.rate: 1900/s, variables.reviews: 215 }
  - name: Nightcore, 2,000/s
    set: { pools: *pools1600, workload.wrk2.arrival.timetable.rate: 2000/s, variables.reviews: 227 }
  - name: RPC servers, 600/s
    set: { system: rpc, workload.wrk2.arrival.timetable.rate: 600/s, variables.reviews: 68 }
  - name: RPC servers, 700/s
    set: { system: rpc, workload.wrk2.arrival.timetable.rate: 700/s, variables.reviews: 79 }
  - name: RPC servers, 800/s
    set: { system: rpc, workload.wrk2.arrival.timetable.rate: 800/s, variables.reviews: 91 }
  - name: RPC servers, 900/s
    set: { system: rpc, workload.wrk2.arrival.timetable.rate: 900/s, variables.reviews: 102 }
  - name: RPC servers, 1,000/s
    set: { system: rpc, workload.wrk2.arrival.timetable.rate: 1000/s, variables.reviews: 115 }
  - name: RPC servers, 1,100/s
    set: { system: rpc, workload.wrk2.arrival.timetable.rate: 1100/s, variables.reviews: 125 }
  - name: RPC servers, 1,200/s
    set: { system: rpc, workload.wrk2.arrival.timetable.rate: 1200/s, variables.reviews: 136 }
  - name: RPC servers, 1,300/s
    set: { system: rpc, workload.wrk2.arrival.timetable.rate: 1300/s, variables.reviews: 148 }
  - name: RPC servers, 1,400/s
    set: { system: rpc, workload.wrk2.arrival.timetable.rate: 1400/s, variables.reviews: 160 }
  - name: RPC servers, 1,500/s
    set: { system: rpc, workload.wrk2.arrival.timetable.rate: 1500/s, variables.reviews: 170 }
  - name: RPC servers, 1,600/s
    set: { system: rpc, workload.wrk2.arrival.timetable.rate: 1600/s, variables.reviews: 180 }
  - name: OpenFaaS, 200/s
    set:
      system: openfaas
      workload.wrk2.arrival.timetable.rate: 200/s
      variables.reviews: 23
      duration: 12s
  - name: OpenFaaS, 250/s
    set:
      system: openfaas
      workload.wrk2.arrival.timetable.rate: 250/s
      variables.reviews: 28
      duration: 10s
  - name: OpenFaaS, 300/s
    set:
      system: openfaas
      workload.wrk2.arrival.timetable.rate: 300/s
      variables.reviews: 34
      duration: 8s
  - name: OpenFaaS, 350/s
    set:
      system: openfaas
      workload.wrk2.arrival.timetable.rate: 350/s
      variables.reviews: 40
      duration: 7s
  - name: OpenFaaS, 400/s
    set:
      system: openfaas
      workload.wrk2.arrival.timetable.rate: 400/s
      variables.reviews: 45
      duration: 6s
  - name: OpenFaaS, 450/s
    set:
      system: openfaas
      workload.wrk2.arrival.timetable.rate: 450/s
      variables.reviews: 51
      duration: 6s
  - name: OpenFaaS, 500/s
    set: { system: openfaas, workload.wrk2.arrival.timetable.rate: 500/s, variables.reviews: 57 }
  - name: OpenFaaS, 550/s
    set: { system: openfaas, workload.wrk2.arrival.timetable.rate: 550/s, variables.reviews: 62 }
  - name: OpenFaaS, 600/s
    set: { system: openfaas, workload.wrk2.arrival.timetable.rate: 600/s, variables.reviews: 68 }
