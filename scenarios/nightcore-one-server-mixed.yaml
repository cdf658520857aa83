# yaml-language-server: $schema=./scenario.schema.json
#
# Latency against load of SocialNetwork's mix of reads and writes on one worker server, as on slide 58 of the Nightcore talk.
# All variants take several CPU minutes.
#
# Nightcore has the artifact's settings, as in published-socialnetwork-mixed. Our guesses:
#
# - Pool sizes and hit rates are those of the nearest load of that scenario. Documents grow in proportion to the load.
# - The other systems have the same machines and the same wrk2 connections, and no limit from those pools.
#
# Nightcore's values from 4,000 to 5,500 requests/s are calibration points. The others were withheld while the model
# was tuned, and nothing may be tuned on them (docs/results/validation.md).
name: nightcore-one-server-mixed
summary: SocialNetwork's mix on one server from light load to saturation, beside the Nightcore talk
system: nightcore
profile: published
application: apps/socialnetwork.yaml
duration: 5s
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
  maxRunningPerNode: 40
  balancing: leastLoad
  rateExponent: 0.7
  engineFirst: on
variables:
  text: 64
  shortPosts: 1
  timelineCached: 1000
  userFound: 923
  userStale: 77
  userMiss: 383
  homeFound: 918
  homeMiss: 499
measuredFile: ../data/talks/nightcore-one-server-mixed.csv
workload:
  - name: wrk2
    arrival: { timetable: { rate: 1k/s, connections: 64, threads: 4 } }
    mix: mixed
variants:
  - name: Nightcore, 3,000/s
    set:
      pools: &pools4000
        SocialGraph: 10
        ComposePost: 20
        PostStorage: 5
        UserTimeline: 6
        User: 20
        Text: 15
      workload.wrk2.arrival.timetable.rate: 3000/s
      variables.posts: 103
  - name: Nightcore, 3,250/s
    set: { pools: *pools4000, workload.wrk2.arrival.timetable.rate: 3250/s, variables.posts: 111 }
  - name: Nightcore, 3,500/s
    set: { pools: *pools4000, workload.wrk2.arrival.timetable.rate: 3500/s, variables.posts: 120 }
  - name: Nightcore, 3,750/s
    set: { pools: *pools4000, workload.wrk2.arrival.timetable.rate: 3750/s, variables.posts: 129 }
  - name: Nightcore, 4,000/s
    set: { pools: *pools4000, workload.wrk2.arrival.timetable.rate: 4000/s, variables.posts: 137 }
  - name: Nightcore, 4,250/s
    set:
      pools: &pools4500
        SocialGraph: 10
        ComposePost: 20
        PostStorage: 5
        UserTimeline: 11
        User: 20
        Text: 20
      workload.wrk2.arrival.timetable.rate: 4250/s
      variables.posts: 146
      variables.userFound: 947
      variables.userStale: 53
      variables.userMiss: 378
      variables.homeFound: 933
      variables.homeMiss: 492
  - name: Nightcore, 4,500/s
    set:
      pools: *pools4500
      workload.wrk2.arrival.timetable.rate: 4500/s
      variables.posts: 154
      variables.userFound: 947
      variables.userStale: 53
      variables.userMiss: 378
      variables.homeFound: 933
      variables.homeMiss: 492
  - name: Nightcore, 5,000/s
    set:
      pools: &pools5000
        SocialGraph: 8
        ComposePost: 20
        PostStorage: 5
        UserTimeline: 15
        UrlShorten: 5
        User: 20
        Text: 18
        UserMention: 5
        HomeTimeline: 5
      workload.wrk2.arrival.timetable.rate: 5000/s
      variables.posts: 172
      variables.userFound: 964
      variables.userStale: 36
      variables.userMiss: 375
      variables.homeFound: 945
      variables.homeMiss: 487
  - name: Nightcore, 5,250/s
    set:
      pools: &pools5500
        SocialGraph: 13
        ComposePost: 20
        PostStorage: 5
        UserTimeline: 20
        UrlShorten: 5
        User: 20
        Media: 5
        Text: 20
        UniqueId: 5
        UserMention: 5
        HomeTimeline: 5
      workload.wrk2.arrival.timetable.rate: 5250/s
      variables.posts: 180
      variables.userFound: 977
      variables.userStale: 24
      variables.userMiss: 372
      variables.homeFound: 954
      variables.homeMiss: 483
  - name: Nightcore, 5,500/s
    set:
      pools: *pools5500
      workload.wrk2.arrival.timetable.rate: 5500/s
      variables.posts: 189
      variables.userFound: 977
      variables.userStale: 24
      variables.userMiss: 372
      variables.homeFound: 954
      variables.homeMiss: 483
  - name: Nightcore, 5,750/s
    set:
      pools: *pools5500
      workload.wrk2.arrival.timetable.rate: 5750/s
      variables.posts: 197
      variables.userFound: 977
      variables.userStale: 24
      variables.userMiss: 372
      variables.homeFound: 954
      variables.homeMiss: 483
  - name: Nightcore, 6,000/s
    set:
      pools: *pools5500
      workload.wrk2.arrival.timetable.rate: 6000/s
      variables.posts: 206
      variables.userFound: 977
      variables.userStale: 24
      variables.userMiss: 372
      variables.homeFound: 954
      variables.homeMiss: 483
  - name: RPC servers, 2,000/s
    set: { system: rpc, workload.wrk2.arrival.timetable.rate: 2000/s, variables.posts: 69 }
  - name: RPC servers, 2,250/s
    set: { system: rpc, workload.wrk2.arrival.timetable.rate: 2250/s, variables.posts: 77 }
  - name: RPC servers, 2,500/s
    set: { system: rpc, workload.wrk2.arrival.timetable.rate: 2500/s, variables.posts: 86 }
  - name: RPC servers, 2,750/s
    set: { system: rpc, workload.wrk2.arrival.timetable.rate: 2750/s, variables.posts: 94 }
  - name: RPC servers, 3,000/s
    set: { system: rpc, workload.wrk2.arrival.timetable.rate: 3000/s, variables.posts: 103 }
  - name: RPC servers, 3,250/s
    set: { system: rpc, workload.wrk2.arrival.timetable.rate: 3250/s, variables.posts: 111 }
  - name: RPC servers, 3,500/s
    set: { system: rpc, workload.wrk2.arrival.timetable.rate: 3500/s, variables.posts: 120 }
  - name: RPC servers, 3,750/s
    set: { system: rpc, workload.wrk2.arrival.timetable.rate: 3750/s, variables.posts: 129 }
  - name: RPC servers, 4,000/s
    set: { system: rpc, workload.wrk2.arrival.timetable.rate: 4000/s, variables.posts: 137 }
  - name: RPC servers, 4,250/s
    set:
      system: rpc
      workload.wrk2.arrival.timetable.rate: 4250/s
      variables.posts: 146
      variables.userFound: 947
      variables.userStale: 53
      variables.userMiss: 378
      variables.homeFound: 933
      variables.homeMiss: 492
  - name: OpenFaaS, 500/s
    set: { system: openfaas, workload.wrk2.arrival.timetable.rate: 500/s, variables.posts: 17 }
  - name: OpenFaaS, 750/s
    set: { system: openfaas, workload.wrk2.arrival.timetable.rate: 750/s, variables.posts: 26 }
  - name: OpenFaaS, 1,000/s
    set: { system: openfaas, workload.wrk2.arrival.timetable.rate: 1000/s, variables.posts: 34 }
  - name: OpenFaaS, 1,250/s
    set: { system: openfaas, workload.wrk2.arrival.timetable.rate: 1250/s, variables.posts: 43 }
  - name: OpenFaaS, 1,500/s
    set: { system: openfaas, workload.wrk2.arrival.timetable.rate: 1500/s, variables.posts: 51 }
