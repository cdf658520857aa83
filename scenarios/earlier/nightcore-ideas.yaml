# yaml-language-server: $schema=../scenario.schema.json
#
# The set-up of nightcore-ideas in version 0.22, with an automatic warm-up, a longer measurement and a mixed load. A
# command uses it if its overrides fit only this set-up (docs/reference/compatibility.md).
name: nightcore-ideas
summary: Managed concurrency, the internal fast path and low-latency channels, enabled one by one
system: nightcore
application: ../apps/socialnetwork.yaml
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
