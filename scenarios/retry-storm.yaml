# yaml-language-server: $schema=./scenario.schema.json
#
# A service runs at half its capacity, until a burst of 2 s makes calls wait longer than their timeout. Each call
# then becomes three attempts, which is more than the service can handle even at the normal load. It spends nearly all
# its time on attempts that have been abandoned, and never recovers. Backoff and jitter do not help.
#
# A retry budget of 10% keeps the attempts below the capacity, so the queue drains. The chart "Throughput of request
# over time" shows both variants.
name: retry-storm
summary: Retries keep a service collapsed long after a short burst, and a retry budget prevents it
system: rpc
application: apps/checkout.yaml
cluster: { siblingSlowdown: 1 } # full cores instead of hyperthreads
warmup: 1s
duration: 59s
workload:
  - name: shoppers
    arrival:
      poisson:
        rate: [{ from: 0s, rate: 200/s }, { from: 10s, rate: 600/s }, { from: 12s, rate: 200/s }]
variants:
  - name: no budget
  - name: 10% retry budget
    set: { services.pricing.retry.budget: 10% }
