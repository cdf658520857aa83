# yaml-language-server: $schema=./scenario.schema.json
#
# Latency against load of SocialNetwork's writes on one worker server, as on slide 58 of the Nightcore talk. The highest
# loads of each system have no measurement, and show where the model saturates. All variants take several CPU minutes.
#
# Nightcore has the artifact's settings, as in published-socialnetwork-write. Our guesses:
#
# - Nightcore's pools have the sizes that the authors' logs show at the highest load of that scenario.
# - The other systems have the same machines and the same wrk2 connections, and no limit from those pools.
#
# The measured values are calibration points: the model was tuned on them (docs/results/calibration.md).
name: nightcore-one-server-write
summary: SocialNetwork's writes on one server from light load to saturation, beside the Nightcore talk
system: nightcore
profile: published
application: apps/socialnetwork.yaml
duration: 4s
warmup: 3s
cluster:
  nodes: 1
  coresPerNode: 8
  gatewayCores: 8
  serviceCores: 8
  webServers: 4
  gatewayConnections: 96
nightcore:
  engineThreads: 2
  connectionsPerThread: 16
  gatewayThreads: 4
  maxRunningPerNode: 24
  balancing: leastLoad
  rateExponent: 0.7
  engineFirst: on
pools: { SocialGraph: 9, ComposePost: 20, UserTimeline: 5, UrlShorten: 5, User: 20, Text: 16, UserMention: 5 }
measuredFile: ../data/talks/nightcore-one-server-write.csv
workload:
  - name: wrk2
    arrival: { timetable: { rate: 1k/s, connections: 48, threads: 4 } }
    mix: write
variants:
  - name: Nightcore, 600/s
    set: { workload.wrk2.arrival.timetable.rate: 600/s, variables.posts: 68 }
  - name: Nightcore, 700/s
    set: { workload.wrk2.arrival.timetable.rate: 700/s, variables.posts: 80 }
  - name: Nightcore, 800/s
    set: { workload.wrk2.arrival.timetable.rate: 800/s, variables.posts: 91 }
  - name: Nightcore, 900/s
    set: { workload.wrk2.arrival.timetable.rate: 900/s, variables.posts: 103 }
  - name: Nightcore, 1,000/s
    set: { workload.wrk2.arrival.timetable.rate: 1000/s, variables.posts: 114 }
  - name: Nightcore, 1,100/s
    set: { workload.wrk2.arrival.timetable.rate: 1100/s, variables.posts: 125 }
  - name: Nightcore, 1,200/s
    set: { workload.wrk2.arrival.timetable.rate: 1200/s, variables.posts: 137 }
  - name: Nightcore, 1,300/s
    set: { workload.wrk2.arrival.timetable.rate: 1300/s, variables.posts: 148 }
  - name: Nightcore, 1,400/s
    set: { workload.wrk2.arrival.timetable.rate: 1400/s, variables.posts: 160 }
  - name: Nightcore, 1,500/s
    set: { workload.wrk2.arrival.timetable.rate: 1500/s, variables.posts: 171 }
  - name: Nightcore, 1,600/s
    set: { workload.wrk2.arrival.timetable.rate: 1600/s, variables.posts: 182 }
  - name: Nightcore, 1,700/s
    set: { workload.wrk2.arrival.timetable.rate: 1700/s, variables.posts: 194 }
  - name: Nightcore, 1,800/s
    set: { workload.wrk2.arrival.timetable.rate: 1800/s, variables.posts: 205 }
  - name: Nightcore, 1,900/s
    set: { workload.wrk2.arrival.timetable.rate: 1900/s, variables.posts: 217 }
  - name: Nightcore, 2,000/s
    set: { workload.wrk2.arrival.timetable.rate: 2000/s, variables.posts: 228 }
  - name: Nightcore, 2,100/s
    set: { workload.wrk2.arrival.timetable.rate: 2100/s, variables.posts: 239 }
  - name: Nightcore, 2,200/s
    set: { workload.wrk2.arrival.timetable.rate: 2200/s, variables.posts: 251 }
  - name: Nightcore, 2,300/s
    set: { workload.wrk2.arrival.timetable.rate: 2300/s, variables.posts: 262 }
  - name: Nightcore, 2,400/s
    set: { workload.wrk2.arrival.timetable.rate: 2400/s, variables.posts: 274 }
  - name: Nightcore, 2,500/s
    set: { workload.wrk2.arrival.timetable.rate: 2500/s, variables.posts: 285 }
  - name: Nightcore, 2,600/s
    set: { workload.wrk2.arrival.timetable.rate: 2600/s, variables.posts: 296 }
  - name: Nightcore, 2,700/s
    set: { workload.wrk2.arrival.timetable.rate: 2700/s, variables.posts: 308 }
  - name: Nightcore, 2,800/s
    set: { workload.wrk2.arrival.timetable.rate: 2800/s, variables.posts: 319 }
  - name: RPC servers, 500/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 500/s, variables.posts: 57 }
  - name: RPC servers, 600/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 600/s, variables.posts: 68 }
  - name: RPC servers, 700/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 700/s, variables.posts: 80 }
  - name: RPC servers, 800/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 800/s, variables.posts: 91 }
  - name: RPC servers, 900/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 900/s, variables.posts: 103 }
  - name: RPC servers, 1,000/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 1000/s, variables.posts: 114 }
  - name: RPC servers, 1,100/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 1100/s, variables.posts: 125 }
  - name: RPC servers, 1,200/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 1200/s, variables.posts: 137 }
  - name: RPC servers, 1,300/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 1300/s, variables.posts: 148 }
  - name: RPC servers, 1,400/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 1400/s, variables.posts: 160 }
  - name: RPC servers, 1,500/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 1500/s, variables.posts: 171 }
  - name: RPC servers, 1,600/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 1600/s, variables.posts: 182 }
  - name: RPC servers, 1,700/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 1700/s, variables.posts: 194 }
  - name: RPC servers, 1,800/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 1800/s, variables.posts: 205 }
  - name: RPC servers, 1,900/s
    set: { system: rpc, pools: {}, workload.wrk2.arrival.timetable.rate: 1900/s, variables.posts: 217 }
  - name: OpenFaaS, 200/s
    set:
      {
        system: openfaas,
        pools: {},
        workload.wrk2.arrival.timetable.rate: 200/s,
        variables.posts: 23,
        duration: 10s,
      }
  - name: OpenFaaS, 250/s
    set:
      {
        system: openfaas,
        pools: {},
        workload.wrk2.arrival.timetable.rate: 250/s,
        variables.posts: 28,
        duration: 8s,
      }
  - name: OpenFaaS, 300/s
    set:
      {
        system: openfaas,
        pools: {},
        workload.wrk2.arrival.timetable.rate: 300/s,
        variables.posts: 34,
        duration: 7s,
      }
  - name: OpenFaaS, 350/s
    set:
      {
        system: openfaas,
        pools: {},
        workload.wrk2.arrival.timetable.rate: 350/s,
        variables.posts: 40,
        duration: 6s,
      }
  - name: OpenFaaS, 400/s
    set:
      {
        system: openfaas,
        pools: {},
        workload.wrk2.arrival.timetable.rate: 400/s,
        variables.posts: 46,
        duration: 5s,
      }
  - name: OpenFaaS, 450/s
    set:
      {
        system: openfaas,
        pools: {},
        workload.wrk2.arrival.timetable.rate: 450/s,
        variables.posts: 51,
        duration: 5s,
      }
  - name: OpenFaaS, 500/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 500/s, variables.posts: 57 }
  - name: OpenFaaS, 600/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 600/s, variables.posts: 68 }
  - name: OpenFaaS, 700/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 700/s, variables.posts: 80 }
  - name: OpenFaaS, 800/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 800/s, variables.posts: 91 }
  - name: OpenFaaS, 900/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 900/s, variables.posts: 103 }
  - name: OpenFaaS, 1,000/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 1000/s, variables.posts: 114 }
  - name: OpenFaaS, 1,100/s
    set: { system: openfaas, pools: {}, workload.wrk2.arrival.timetable.rate: 1100/s, variables.posts: 125 }
