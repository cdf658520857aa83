# yaml-language-server: $schema=./scenario.schema.json
#
# How a function's worker pool grows when the load rises from 700 to 1,000 and then to 6,000 req/s. See the
# report's chart of the workers of `Resize` over time.
#
# - released: the pool requests a worker only within 200 ms of the last time that it needed one. After a
#   longer gap it never grows again, so the queue of calls grows until the run ends.
# - as designed: the pool requests at most one worker every 200 ms. Calls queue until it has caught up.
# - no throttle: the pool grows as fast as workers can start.
name: frozen-pool
summary: A worker pool that stops growing, as released, and pools that follow the load
system: nightcore
application: apps/step.yaml
duration: 6s
warmup: 1s
cluster: { nodes: 1, coresPerNode: 32 }
nightcore: { engineThreads: 2, gatewayThreads: 2, connectionsPerThread: 16 }
workload:
  - name: clients
    arrival:
      poisson:
        rate: [{ from: 0s, rate: 700/s }, { from: 2s, rate: 1k/s }, { from: 4s, rate: 6k/s }]
variants:
  - name: released
    set: { nightcore.growthThrottle: shipped }
  - name: as designed
    set: { nightcore.growthThrottle: intended }
  - name: no throttle
    set: { nightcore.growthThrottle: none }
