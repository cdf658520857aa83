# yaml-language-server: $schema=./scenario.schema.json
# A guestbook on one Nightcore node: 5,000 readers and writers a second, most of them answered by one function from a cache.
#
# Expect a median of 1.3 ms for a read and 1.5 ms for a write, which uses two stores and calls a second function on the same node:
# 0.8 ms of both is the load generator, whose timers are as coarse as those of the one that it stands for.
# Nothing is near its limit. `Feed` asks for a few more workers, and `Notes` keeps its four.
name: nightcore-quickstart
summary: A small application on one Nightcore node, from its clients to its stores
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
