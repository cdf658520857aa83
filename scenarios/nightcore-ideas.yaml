# yaml-language-server: $schema=./scenario.schema.json
# What each of Nightcore's three ideas gives: SocialNetwork on one node that has just been deployed and meets 4,000 requests a second, first with
# none of them, then with one more at a time.
#
# Without managed concurrency every call that finds no idle worker has one more started, and as many run as there are workers: just when the
# processors are short, they start hundreds of processes. Without the internal fast path functions call each other through the gateway. Without
# low-latency channels workers are connected by sockets, with an RPC framework's cost for each message.
#
# Expect a 99th percentile of about 150 ms with none of them, then 13, 10, and 7 with all. The first differs many times over from seed to
# seed, hence the replications. A longer warm-up does not replace managed concurrency: with `--set warmup=8s --set duration=3s`, three seeds
# of six have 380 ms or more without it and the others 11 to 13; with it all have 11 to 14.
#
# `bokisim capacity nightcore-ideas --slo "p99<20ms"` says how much load each carries.
name: nightcore-ideas
summary: Managed concurrency, the internal fast path and low-latency channels, switched on one by one
system: nightcore
application: apps/socialnetwork.yaml
duration: 4s
warmup: 2s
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
