# yaml-language-server: $schema=./scenario.schema.json
#
# A HYPOTHESIS about the baseline of Nightcore's ablation (slide 62 of the talk), whose p99 is about 400 ms at this load.
# The released code never stops a worker, so we do not know that the authors' runs had churn, and no value is compared.
#
# With churn, every call that finds no idle worker launches one, and idle workers are stopped again. A short delay then
# exhausts a pool, and the launches take the cores and stall the node. Stalls are rare, so a short run can miss them.
# The other settings are those of nightcore-ideas, without its limit of 64 workers. docs/results/studies.md has the result.
name: nightcore-worker-churn
summary: A hypothesis about why Nightcore's tail is long without managed concurrency
system: nightcore
application: apps/socialnetwork.yaml
duration: 40s
warmup: 10s
cluster: { gatewayConnections: 96, webServers: 4 }
nightcore:
  engineThreads: 2
  connectionsPerThread: 16
  gatewayThreads: 4
  balancing: leastLoad
  rateExponent: 0.7
  engineFirst: on
  growthThrottle: none
  internalFastPath: off
  socketChannels: on
  concurrencyLimiter: off
  alwaysGrow: on
  # The default was measured under load, and includes the waits for a core that this scenario simulates.
  launchDelay: { cpp: 500us }
workers: { min: 4, max: 1024 }
variables: { posts: 115 }
workload:
  - name: wrk2
    arrival: { timetable: { rate: 1k/s, connections: 48, threads: 4 } }
    mix: write
variants:
  - name: workers are kept
  - name: worker churn (hypothesis)
    set: { nightcore.workerChurn: on }
