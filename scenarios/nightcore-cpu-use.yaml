# yaml-language-server: $schema=./scenario.schema.json
#
# CPU use of a worker server over a minute, with and without managed concurrency, as on slide 46 of the Nightcore talk.
#
# The slide names only the application. Our guesses: 1,200 writes per second, and the settings of nightcore-ideas.
name: nightcore-cpu-use
summary: CPU use with and without managed concurrency, beside the Nightcore talk
system: nightcore
application: apps/socialnetwork.yaml
duration: 60s
warmup: 6s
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
variables: { posts: 137 }
measuredFile: ../data/talks/nightcore-cpu-use.csv
workload:
  - name: wrk2
    arrival: { timetable: { rate: 1200/s, connections: 48, threads: 4 } }
    mix: write
variants:
  - name: with managed concurrency
  - name: without managed concurrency
    set: { nightcore.concurrencyLimiter: off, nightcore.alwaysGrow: on }
