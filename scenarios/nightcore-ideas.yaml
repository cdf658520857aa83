# yaml-language-server: $schema=./scenario.schema.json
#
# What does each of Nightcore's three design features contribute? SocialNetwork runs at 4,000 req/s on one
# node. The first variant has none of the features, and each later variant adds one.
#
# - Without managed concurrency, every call that finds no idle worker starts a new one, up to 64 per function.
#   All workers run concurrently, and none is ever stopped.
# - Without the internal fast path, functions call each other through the gateway.
# - Without low-latency channels, workers use sockets, and each message has the cost of an RPC framework.
#
# Compare the p99 latencies. The fast path and the channels lower them, but managed concurrency does not
# (docs/results/studies.md). This command finds the load that each variant sustains:
#
#     npx bokisim capacity nightcore-ideas --slo "p99<20ms"
name: nightcore-ideas
summary: Managed concurrency, the internal fast path and low-latency channels, enabled one by one
system: nightcore
application: apps/socialnetwork.yaml
duration: 4s
warmup: auto
replications: 6
cluster: { gatewayConnections: 96 }
nightcore:
  engineThreads: 2
  connectionsPerThread: 16
  gatewayThreads: 4
  balancing: leastLoad
  rateExponent: 0.7
  engineFirst: on
  growthThrottle: none
workers: { min: 4, max: 64 }
variables: { text: 64, shortPosts: 1, timelineCached: 1000, posts: 172 }
workload:
  - name: wrk2
    arrival: { timetable: { rate: 4k/s, connections: 256, threads: 4 } }
    mix: mixed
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
