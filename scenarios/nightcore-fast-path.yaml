# yaml-language-server: $schema=./scenario.schema.json
#
# Latency against load of Nightcore with its internal fast path, but without its low-latency channels, as on slide 62 of the
# Nightcore talk. nightcore-ideas has the other steps of that ablation.
#
# The settings are the artifact's, as in published-socialnetwork-write. Our guesses:
#
# - Workers use sockets, and each message has the cost of an RPC framework.
# - Pool sizes are those of the nearest load of that scenario. Documents grow in proportion to the load.
#
# The measured values were withheld while the model was tuned, and nothing may be tuned on them
# (docs/results/validation.md).
name: nightcore-fast-path
summary: SocialNetwork's writes with sockets in place of message channels, beside the Nightcore talk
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
  maxRunningPerNode: 24
  balancing: leastLoad
  rateExponent: 0.7
  engineFirst: on
  socketChannels: on
measuredFile: ../data/talks/nightcore-fast-path.csv
workload:
  - name: wrk2
    arrival: { timetable: { rate: 1k/s, connections: 48, threads: 4 } }
    mix: write
variants:
  - name: fast path, 500/s
    set:
      pools: &pools1000
        SocialGraph: 9
        ComposePost: 13
        UserTimeline: 5
        User: 20
        Text: 20
      workload.wrk2.arrival.timetable.rate: 500/s
      variables.posts: 57
  - name: fast path, 600/s
    set: { pools: *pools1000, workload.wrk2.arrival.timetable.rate: 600/s, variables.posts: 68 }
  - name: fast path, 700/s
    set: { pools: *pools1000, workload.wrk2.arrival.timetable.rate: 700/s, variables.posts: 80 }
  - name: fast path, 800/s
    set: { pools: *pools1000, workload.wrk2.arrival.timetable.rate: 800/s, variables.posts: 91 }
  - name: fast path, 900/s
    set: { pools: *pools1000, workload.wrk2.arrival.timetable.rate: 900/s, variables.posts: 103 }
  - name: fast path, 1,000/s
    set: { pools: *pools1000, workload.wrk2.arrival.timetable.rate: 1000/s, variables.posts: 114 }
  - name: fast path, 1,100/s
    set: { pools: *pools1000, workload.wrk2.arrival.timetable.rate: 1100/s, variables.posts: 125 }
  - name: fast path, 1,200/s
    set: { pools: *pools1000, workload.wrk2.arrival.timetable.rate: 1200/s, variables.posts: 137 }
  - name: fast path, 1,300/s
    set:
      pools: &pools1500
        SocialGraph: 9
        ComposePost: 16
        UserTimeline: 5
        User: 19
        Text: 13
        UserMention: 5
      workload.wrk2.arrival.timetable.rate: 1300/s
      variables.posts: 148
  - name: fast path, 1,400/s
    set: { pools: *pools1500, workload.wrk2.arrival.timetable.rate: 1400/s, variables.posts: 160 }
  - name: fast path, 1,500/s
    set: { pools: *pools1500, workload.wrk2.arrival.timetable.rate: 1500/s, variables.posts: 171 }
  - name: fast path, 1,600/s
    set: { pools: *pools1500, workload.wrk2.arrival.timetable.rate: 1600/s, variables.posts: 182 }
  - name: fast path, 1,700/s
    set:
      pools: &pools1800
        SocialGraph: 9
        ComposePost: 20
        UserTimeline: 5
        UrlShorten: 5
        User: 20
        Text: 16
        UserMention: 5
      workload.wrk2.arrival.timetable.rate: 1700/s
      variables.posts: 194
  - name: fast path, 1,800/s
    set: { pools: *pools1800, workload.wrk2.arrival.timetable.rate: 1800/s, variables.posts: 205 }
