# yaml-language-server: $schema=./scenario.schema.json
#
# BokiStore transactions on one counter each, with eight storage nodes that all hold every record. The clients are the Go
# load generator of published-retwis.
#
# The GitHub user askiad measured the real Boki on AWS c5d.2xlarge instances: askiad/boki-benchmarks at commit 8bc113a, in
# experiments/retwis/boki/sample_results (Apache-2.0). The numbers of nodes and workers come from the logs of those runs,
# and the numbers of counters from the nearest commit. The real runs last 120 s, and create their counters first.
#
# Each variant measures about two cycles of the generator's garbage collection. Its two constants were fitted to these
# values, so they are calibration points (docs/results/validation.md).
name: third-party-counters
summary: Transactions on BokiStore with 192 and 768 clients, beside a third party's measurements
system: nightcore-boki
application: apps/counters.yaml
warmup: 500ms
duration: 2800ms
cluster: { nodes: 8, coresPerNode: 8, gatewayCores: 8 }
nightcore:
  engineThreads: 4
  gatewayThreads: 2
  balancing: roundRobin
  rateExponent: 0.8
  goSlotsPerThread: 4
log: { storages: 8, sequencers: 3 }
boki:
  localCut: 300us
  globalCut: 300us
  metalogReplicas: 3
  userlogReplicas: 8
  indexReplicas: 8
  storageThreads: 2
  sequencerThreads: 2
  engineCache: on
  propagateAuxData: on
  storageAuxCacheSize: 4096MiB
workload:
  - { name: people, arrival: { closedLoop: { clients: 192, generator: go } } }
variants:
  - name: 192 clients
    set:
      workers: { min: 24, max: 24 }
      measured: { request.throughput: 10498.8/s, request.p50: 4.261ms, request.p99: 23.503ms }
  - name: 768 clients
    set:
      workload.people.arrival.closedLoop.clients: 768
      duration: 1200ms
      workers: { min: 48, max: 48 }
      variables: { counters: 10000 }
      measured: { request.throughput: 25435/s, request.p50: 9.021ms, request.p99: 115.731ms }
