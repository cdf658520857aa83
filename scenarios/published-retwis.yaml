# yaml-language-server: $schema=./scenario.schema.json
#
# Retwis on BokiStore and on MongoDB with 64, 96 and 128 closed-loop clients, as in the Boki paper.
#
# MongoDB is at least as fast for single reads (`login`, `profile`). BokiStore is faster when a request reads
# several objects (`list`), because its functions read the log on their own host, while MongoDB's query the
# primary each time. The load generator affects the measurements ("Clients" in docs/models/applications.md).
#
# The measured runs have 10,000 users and last three minutes, during which timelines fill up. To reach a
# steady state within the warm-up, this scenario has 2,000 users, and the workload `before` preloads their
# timelines to the average of such a run. `received` is a timeline's length at the end of that run: 0.0036
# posts for each req/s of throughput.
#
# The p99 depends on the load generator's garbage collections, which are one to three seconds apart.
#
# The `measured` values are calibration points: the model was tuned on them (docs/results/validation.md).
# The throughputs in `measuredFile` are from slide 54 of the Boki talk, which shows other runs of the same points.
name: published-retwis
summary: Retwis on BokiStore and on MongoDB, by request and number of clients
system: nightcore-boki
application: apps/retwis.yaml
warmup: 6s
duration: 3s
variables: { users: 2000, posts: 4000, received: 27 }
cluster: { nodes: 8, coresPerNode: 8, gatewayCores: 8, serviceCores: 16 }
nightcore:
  engineThreads: 4
  gatewayThreads: 2
  balancing: roundRobin
  rateExponent: 0.8
  goSlotsPerThread: 4
log: { storages: 3, sequencers: 3 }
boki:
  localCut: 300us
  globalCut: 300us
  metalogReplicas: 3
  userlogReplicas: 3
  indexReplicas: 8
  storageThreads: 2
  sequencerThreads: 2
  engineCache: on
  propagateAuxData: on
  storageAuxCacheSize: 4096MiB
measuredFile: ../data/talks/published-retwis.csv
workload:
  - { name: before, arrival: { closedLoop: { clients: 32 } }, mix: before, stop: 1us }
  - { name: people, arrival: { closedLoop: { clients: 64, generator: go } }, mix: people }
expect:
  - request.failed = 0
variants:
  - name: BokiStore, 64 clients
    set:
      measured:
        request login.p50: 1036us
        request login.p99: 3217us
        request profile.p50: 713us
        request profile.p99: 2829us
        request list.p50: 1882us
        request list.p99: 4242us
        request post.p50: 4194us
        request post.p99: 6606us
  - name: BokiStore, 96 clients
    set:
      workload.people.arrival.closedLoop.clients: 96
      variables.received: 36
      measured:
        request login.p50: 1134us
        request login.p99: 4134us
        request profile.p50: 790us
        request profile.p99: 3724us
        request list.p50: 2193us
        request list.p99: 5637us
        request post.p50: 4379us
        request post.p99: 7895us
  - name: BokiStore, 128 clients
    set:
      workload.people.arrival.closedLoop.clients: 128
      variables.received: 43
      measured:
        request login.p50: 1246us
        request login.p99: 5867us
        request profile.p50: 878us
        request profile.p99: 5452us
        request list.p50: 2549us
        request list.p99: 8002us
        request post.p50: 4711us
        request post.p99: 10072us
  - name: MongoDB, 64 clients
    set:
      system: nightcore
      application: apps/retwis-mongodb.yaml
      duration: 10s
      variables.received: 22
      measured:
        request login.p50: 701us
        request login.p99: 1897us
        request profile.p50: 687us
        request profile.p99: 1924us
        request list.p50: 3547us
        request list.p99: 6318us
        request post.p50: 4082us
        request post.p99: 6716us
  - name: MongoDB, 96 clients
    set:
      system: nightcore
      application: apps/retwis-mongodb.yaml
      duration: 10s
      workload.people.arrival.closedLoop.clients: 96
      variables.received: 29
      measured:
        request login.p50: 729us
        request login.p99: 4481us
        request profile.p50: 717us
        request profile.p99: 4622us
        request list.p50: 4111us
        request list.p99: 9237us
        request post.p50: 4528us
        request post.p99: 9762us
  - name: MongoDB, 128 clients
    set:
      system: nightcore
      application: apps/retwis-mongodb.yaml
      duration: 10s
      workload.people.arrival.closedLoop.clients: 128
      variables.received: 36
      measured:
        request login.p50: 764us
        request login.p99: 8028us
        request profile.p50: 754us
        request profile.p99: 8144us
        request list.p50: 4828us
        request list.p99: 14354us
        request post.p50: 5142us
        request post.p99: 15082us
