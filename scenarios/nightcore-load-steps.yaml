# yaml-language-server: $schema=./scenario.schema.json
#
# The load rises from 1,000 to 1,800 requests/s and falls again in 17 steps, as on slide 47 of the Nightcore talk. The
# scenario compares each step's p99 and concurrency target. It takes several CPU minutes.
#
# The slide names neither the application nor the function. Our guesses: SocialNetwork's writes with the settings of
# nightcore-one-server-write, and ComposePost, which gets the most calls. `posts` is the mean over the run.
name: nightcore-load-steps
summary: Tail latency and the concurrency target under a changing load, beside the Nightcore talk
system: nightcore
profile: published
application: apps/socialnetwork.yaml
duration: 345500ms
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
variables: { posts: 260 }
measuredFile: ../data/talks/nightcore-load-steps.csv
workload:
  - name: wrk2
    mix: write
    arrival:
      timetable:
        connections: 48
        threads: 4
        rate:
          - { from: 0s, rate: 1000/s }
          - { from: 20.5s, rate: 1100/s }
          - { from: 41s, rate: 1200/s }
          - { from: 61.5s, rate: 1300/s }
          - { from: 82s, rate: 1400/s }
          - { from: 102.5s, rate: 1500/s }
          - { from: 123s, rate: 1600/s }
          - { from: 143.5s, rate: 1700/s }
          - { from: 164s, rate: 1800/s }
          - { from: 184.5s, rate: 1700/s }
          - { from: 205s, rate: 1600/s }
          - { from: 225.5s, rate: 1500/s }
          - { from: 246s, rate: 1400/s }
          - { from: 266.5s, rate: 1300/s }
          - { from: 287s, rate: 1200/s }
          - { from: 307.5s, rate: 1100/s }
          - { from: 328s, rate: 1000/s }
