# yaml-language-server: $schema=./scenario.schema.json
#
# An ablation of Nightcore's three design features, as on slide 62 of the Nightcore talk. The workload is SocialNetwork
# (write) on one node. The first variant disables all three features, and each later variant enables one more.
#
# The talk does not say how it switched the features off. Our guesses:
#
# - Without managed concurrency, every call that finds no idle worker starts a new one, up to 64 per function.
#   All workers run concurrently, and none is ever stopped.
# - Without the internal fast path, functions call each other through the gateway.
# - Without low-latency channels, workers use sockets, and each message has the cost of an RPC framework.
# - The gateway does not limit the running requests, and users' documents have the same length at every load.
#
# The authors measured managed concurrency as their largest gain, and the model misses that (docs/results/studies.md).
# `run` simulates 1,000 req/s. This command simulates every load of the slide, in several CPU minutes:
#
#     npx bokisim sweep nightcore-ideas --seeds 1
name: nightcore-ideas
summary: Managed concurrency, the internal fast path and low-latency channels, enabled one by one
system: nightcore
application: apps/socialnetwork.yaml
duration: 3s
# The launches at the start cause a backlog, which takes seconds to drain at a high load.
warmup: 7s
replications: 1
cluster: { gatewayConnections: 96, webServers: 4 }
nightcore:
  engineThreads: 2
  connectionsPerThread: 16
  gatewayThreads: 4
  balancing: leastLoad
  rateExponent: 0.7
  engineFirst: on
  growthThrottle: none
workers: { min: 4, max: 64 }
variables: { posts: 115 }
measuredFile: ../data/talks/nightcore-ideas.csv
workload:
  - name: wrk2
    arrival: { timetable: { rate: 1k/s, connections: 48, threads: 4 } }
    mix: write
variants:
  - name: none of them
    set:
      nightcore.concurrencyLimiter: off
      nightcore.alwaysGrow: on
      nightcore.internalFastPath: off
      nightcore.socketChannels: on
  - name: + managed concurrency
    set: { nightcore.internalFastPath: off, nightcore.socketChannels: on }
  - name: + internal fast path
    set: { nightcore.socketChannels: on }
  - name: + low-latency channels
