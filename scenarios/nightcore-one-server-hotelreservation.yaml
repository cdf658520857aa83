# yaml-language-server: $schema=./scenario.schema.json
#
# Latency against load of HotelReservation on one worker server, as on slide 58 of the Nightcore talk. The
# loads without a measurement show where the model saturates. All variants take several CPU minutes.
#
# Nightcore has the artifact's settings, as in published-hotelreservation. Our guesses:
#
# - Nightcore's pools have the sizes that the authors' logs show at the highest load of that scenario.
# - The other systems have the same machines and the same wrk2 connections, and no limit from those pools.
#
# The values of Nightcore and RPC servers are calibration points. Those of OpenFaaS were withheld while the model was tuned,
# and nothing may be tuned on them (docs/results/validation.md).
name: nightcore-one-server-hotelreservation
summary: HotelReservation on one server from light load to saturation, beside the Nightcore talk
system: nightcore
profile: published
application: apps/hotelreservation.yaml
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
pools:
  {
    hotels: 32,
    recommendations: 32,
    geo: 32,
    profile: 32,
    rate: 32,
    recommendation: 32,
    Reservation: 32,
    search: 32,
  }
measuredFile: ../data/talks/nightcore-one-server-hotelreservation.csv
workload:
  - name: wrk2
    arrival: { timetable: { rate: 1k/s, connections: 64, threads: 4 } }
variants:
  - name: Nightcore, 3,000/s
    set: { workload.wrk2.arrival.timetable.rate: 3000/s }
  - name: Nightcore, 3,250/s
    set: { workload.wrk2.arrival.timetable.rate: 3250/s }
  - name: Nightcore, 3,500/s
    set: { workload.wrk2.arrival.timetable.rate: 3500/s }
  - name: Nightcore, 3,750/s
    set: { workload.wrk2.arrival.timetable.rate: 3750/s }
  - name: Nightcore, 4,000/s
    set: { workload.wrk2.arrival.timetable.rate: 4000/s }
  - name: Nightcore, 4,250/s
    set: { workload.wrk2.arrival.timetable.rate: 4250/s }
  - name: Nightcore, 4,500/s
    set: { workload.wrk2.arrival.timetable.rate: 4500/s }
  - name: Nightcore, 4,750/s
    set: { workload.wrk2.arrival.timetable.rate: 4750/s }
  - name: Nightcore, 5,000/s
    set: { workload.wrk2.arrival.timetable.rate: 5000/s }
  - name: Nightcore, 5,250/s
    set: { workload.wrk2.arrival.timetable.rate: 5250/s }
  - name: Nightcore, 5,500/s
    set: { workload.wrk2.arrival.timetable.rate: 5500/s }
  - name: Nightcore, 5,750/s
    set: { workload.wrk2.arrival.timetable.rate: 5750/s }
  - name: Nightcore, 6,000/s
    set: { workload.wrk2.arrival.timetable.rate: 6000/s }
  - name: Nightcore, 6,250/s
    set: { workload.wrk2.arrival.timetable.rate: 6250/s }
  - name: Nightcore, 6,500/s
    set: { workload.wrk2.arrival.timetable.rate: 6500/s }
  - name: Nightcore, 6,750/s
    set: { workload.wrk2.arrival.timetable.rate: 6750/s }
  - name: Nightcore, 7,000/s
    set: { workload.wrk2.arrival.timetable.rate: 7000/s }
  - name: Nightcore, 7,250/s
    set: { workload.wrk2.arrival.timetable.rate: 7250/s }
  - name: Nightcore, 7,500/s
    set: { workload.wrk2.arrival.timetable.rate: 7500/s }
  - name: Nightcore, 7,750/s
    set: { workload.wrk2.arrival.timetable.rate: 7750/s }
  - name: Nightcore, 8,000/s
    set: { workload.wrk2.arrival.timetable.rate: 8000/s }
  - name: Nightcore, 8,250/s
    set: { workload.wrk2.arrival.timetable.rate: 8250/s }
  - name: Nightcore, 8,500/s
    set: { workload.wrk2.arrival.timetable.rate: 8500/s }
  - name: RPC servers, 2,000/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 2000/s }
  - name: RPC servers, 2,250/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 2250/s }
  - name: RPC servers, 2,500/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 2500/s }
  - name: RPC servers, 2,750/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 2750/s }
  - name: RPC servers, 3,000/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 3000/s }
  - name: RPC servers, 3,250/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 3250/s }
  - name: RPC servers, 3,500/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 3500/s }
  - name: RPC servers, 3,750/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 3750/s }
  - name: RPC servers, 4,000/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 4000/s }
  - name: RPC servers, 4,250/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 4250/s }
  - name: RPC servers, 4,500/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 4500/s }
  - name: OpenFaaS, 1,000/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 1000/s, duration: 5s }
  - name: OpenFaaS, 1,100/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 1100/s, duration: 5s }
  - name: OpenFaaS, 1,200/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 1200/s, duration: 5s }
  - name: OpenFaaS, 1,300/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 1300/s, duration: 5s }
  - name: OpenFaaS, 1,400/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 1400/s, duration: 5s }
  - name: OpenFaaS, 1,500/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 1500/s, duration: 5s }
  - name: OpenFaaS, 1,600/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 1600/s, duration: 5s }
  - name: OpenFaaS, 1,700/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 1700/s, duration: 5s }
  - name: OpenFaaS, 1,800/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 1800/s, duration: 5s }
  - name: OpenFaaS, 1,900/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 1900/s, duration: 5s }
  - name: OpenFaaS, 2,000/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 2000/s, duration: 5s }
