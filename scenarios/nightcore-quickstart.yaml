# yaml-language-server: $schema=./scenario.schema.json
#
# A guestbook on one Nightcore node at 5,000 req/s, well below saturation.
#
# Most requests are reads, which one function serves from a cache. A write uses two stores and calls a second
# function on the same node. Much of the latency comes from the load generator, which has the coarse timers of
# wrk2 ("Clients" in docs/models/applications.md).
name: nightcore-quickstart
summary: A small application on one Nightcore node, with its clients and stores
system: nightcore
application: apps/guestbook.yaml
duration: 4s
warmup: 1s
replications: 2
nightcore: { engineThreads: 2, gatewayThreads: 2, connectionsPerThread: 16, balancing: leastLoad }
workload:
  - name: visitors
    arrival: { timetable: { rate: 5k/s, connections: 64 } }
expect:
  - request.throughput > 4.9k/s
  - request.p99 < 20ms
