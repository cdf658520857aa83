# Every way to make calls, every operation, and every setting of the log at a value of its own.
name: log
summary: Appends, reads and queues of five workloads
seed: 11
duration: 40ms
warmup: 10ms
replications: 2
check: on
profile: intended
cluster:
  engines: 3
  storages: 4
  sequencers: 3
  spareEngines: 1
  spareStorages: 1
  spareSequencers: 1
  workersPerEngine: 12
  coresPerHost: 4
  siblingSlowdown: 1.5
  runQueues: off
boki:
  localCut: 300us
  globalCut: &cut 250us
  metalogReplicas: 3
  userlogReplicas: 2
  indexReplicas: 2
  physicalLogs: 2
  hashTokens: 64
  sealTailEntries: 16
  flushInterval: 2ms
  maxLiveRecords: 40
  engineCache: on
  engineCacheSize: 64KiB
  propagateAuxData: on
  storageAuxCacheSize: 1MiB
  databaseCacheSize: 128KiB
  blockingReadLimit: 5ms
  engineThreads: 2
  storageThreads: 2
  sequencerThreads: 2
  gatewayThreads: 2
  connectionsPerPeer: 4
  remoteIndexShare: 10%
  zookeeperSessionTimeout: 1s
  journal: on
  repairInterval: 10ms
  readRetry: 30ms
  operationTimeout: 2s
  unflushedRecordsMax: 5000
  unflushedRecordsTarget: 500
  appendSizeLimit: 4KiB
network:
  latency: { lognormal: { median: 45us, sigma: 0.3, floor: 5us } }
  bandwidth: 1GB/s
  pipeLatency: uniform 1us 3us
  zookeeperDelay:
    { mixture: [{ weight: 90%, constant: 1ms }, { weight: 10%, exponential: { mean: 2ms, floor: 100us } }] }
  wakeLatency: { quantiles: { "0%": 1us, "50%": 5us, "99%": 30us, "100%": 50us } }
  cpuJitter: { uniform: { low: 0.9, high: 1.1 } }
disk: { readLatency: 80us, syncLatency: exponential 100us, bandwidth: 500MiB/s }
costs:
  tcpReceive: 7us
  tcpSend: 7us
  perByte: 0.5ns
  pipeWrite: 2us
  pipeRead: 2us
  handOff: 1us
  operation: 1us
  append: 1us
  complete: 2us
  storeRecord: 1us
  orderRecord: 1us
  storeAux: 2us
  readRecord: 1us
  flushRecord: 5us
  databaseRead: 9us
  progressCount: 200ns
  cutPerShard: 300ns
  applyPerShard: 100ns
  indexTuple: 300ns
  indexInsert: 500ns
  indexSearch: 1us
  cacheLookup: 1us
  blockedReadCheck: 300ns
  workerRequest: 5us
  workerSerialisePerByte: 3ns
  workerResult: 5us
  gatewayRequest: 14us
  gatewayReply: 11us
  zooKeeperEvent: 20us
workload:
  - name: writers
    arrival: { closedLoop: { clients: 4, think: exponential 200us } }
    mix: { append: 60%, checkTail: 20%, setAuxData: 10%, trim: 10% }
    logBooks: { count: 4, zipf: 0.9 }
    tags: &tags { count: 5, zipf: 0.5 }
    tagsPerRecord: 2
    recordSize: { quantiles: { "0%": 100B, "50%": 1KiB, "100%": 2400B } }
    auxSize:
      { mixture: [{ weight: 90%, constant: 64B }, { weight: 10%, uniform: { low: 500B, high: 2KiB } }] }
    keepRecords: 20
    nested: 25%
  - name: followers
    arrival: { paced: { clients: 3, interval: 1ms } }
    mix: { readNext: 1, readNextBlock: 1 }
    logBooks: { count: 4 }
    read: next
  - name: lookers
    arrival: { poisson: { rate: 2k/s } }
    mix: { readPrev: 0.5, readNext: 0.5 }
    tags: { <<: *tags, zipf: 0 }
    read: { recent: 50 }
    start: 5ms
    stop: 45ms
  - name: callers
    arrival: { constantRate: { rate: 1k/s } }
    mix: { append: 1, readPrev: 1 }
    read: anywhere
  - name: producers
    arrival: { timetable: { rate: 1000/s, connections: 8, threads: 2 } }
    mix: { push: 50%, pop: 50% }
    tags: { count: 2 }
expect:
  - append.p50 < 20ms
  - append.p999 < 1s
  - append.mean <= 20ms
  - append.throughput > 100/s
  - call callers.count >= 1
  - append.unknown = 0
measured: { append.p50: 1.1ms, append.p99: 3ms }
