# yaml-language-server: $schema=./scenario.schema.json
#
# A validation point (docs/results/validation.md). No constant was tuned on it, and none may be. It is not blind,
# because we knew it when we chose the mechanism of the Go load generator.
# The set-up is that of published-retwis, at the load of this measurement.
#
# The measurement is from the authors' artifact, https://github.com/ut-osa/boki-benchmarks.
name: validation-retwis-mongodb-192
summary: "Validation point: Retwis on MongoDB with 192 clients"
system: nightcore
application: apps/retwis-mongodb.yaml
warmup: 6s
duration: 10s
variables: { users: 2000, posts: 4000, received: 27 }
cluster: { nodes: 8, coresPerNode: 8, gatewayCores: 8, serviceCores: 16 }
nightcore:
  engineThreads: 4
  gatewayThreads: 2
  balancing: roundRobin
  rateExponent: 0.8
  goSlotsPerThread: 4
workload:
  - name: before
    arrival: { closedLoop: { clients: 32 } }
    mix: before
    stop: 1us
  - name: people
    arrival: { closedLoop: { clients: 64, generator: go } }
    mix: people
variants:
  - name: MongoDB, 192 clients
    set:
      workload.people.arrival.closedLoop.clients: 192
      variables.received: 44
      measured:
        request login.p50: 0.869ms
        request login.p99: 19.81ms
        request profile.p50: 0.868ms
        request profile.p99: 20.282ms
        request list.p50: 6.912ms
        request list.p99: 32.977ms
        request post.p50: 7.2ms
        request post.p99: 33.355ms
