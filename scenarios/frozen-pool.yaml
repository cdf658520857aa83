# yaml-language-server: $schema=./scenario.schema.json
# The pool of one function when its load goes from 700 to 1,000 and then to 6,000 requests a second. As released, a pool asks for another
# worker only within 200 ms of the last time that it needed one: after a pause it never grows again. As designed it asks at most once in 200 ms.
#
# Expect the released pool to stay at 5 workers for ever, which carry less than 4,000 requests a second, so that the queue grows until the end; the
# designed one to go on to some 20, by one every 200 ms, so that calls wait at first; and the one without a throttle to have 26 after a fifth of a
# second. The chart "Workers of Resize over time, by variant" shows it.
name: frozen-pool
summary: A worker pool that stops growing, as released, and one that follows the load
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
