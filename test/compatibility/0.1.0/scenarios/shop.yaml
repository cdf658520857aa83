# An application of a user's own on every system that runs applications.
name: shop
summary: A shop on Nightcore and beside it
system: nightcore
application: apps/shop.yaml
seed: 5
duration: 100ms
warmup: 50ms
variables: { words: 40 }
workers: { min: 2, max: 16 }
pools: { Mail: 3 }
cluster:
  nodes: 2
  coresPerNode: 4
  siblingSlowdown: 1.5
  runQueues: on
  gatewayCores: 4
  serviceCores: 4
  machineCores: { database: 8 }
  webServers: 2
  gatewayConnections: 64
  storeConnections: 32
  prefetch: 16
nightcore:
  engineThreads: 2
  gatewayThreads: 2
  connectionsPerThread: 2
  maxRunningPerNode: 64
  balancing: leastLoad
  front: grpc
  rateExponent: 1
  averageWeight: 0.01
  rateTimeConstant: 10ms
  averageSamplesMin: 16
  limitCoefficient: 1.1
  expectedCoefficient: 1
  concurrencyLimiter: on
  growthInterval: 10ms
  growthThrottle: intended
  alwaysGrow: off
  queueingLimit: 0
  directWrite: on
  socketChannels: off
  nestedPipes: on
  internalFastPath: on
  goSlotsPerThread: 8
  engineFirst: off
  limitTime: processing
  limitRounding: up
  limitOnDrain: on
  fifo: on
  limitAtLeastOne: on
  shrinking: on
  failureHandling: on
  waitForNode: on
  admitOneMore: off
  gatewayFifo: on
  drainAll: off
  nodesLeave: on
  membership: connections
  gatewayLost: reconnect
  workerLost: fail
  droppedCalls: fail
  callerChecked: on
  callTimeout: 10s
  restart: 500ms
rpc: { handlers: 8, connections: 32 }
openfaas: { gatewayDelay: { lognormal: { median: 500us, sigma: 0.7 } } }
lambda: { delay: 10ms }
network:
  latency: 30us
  ingress: 20us
  bandwidth: 10Gbps
  loopbackLatency: 5us
  pipeLatency: 200ns
  wakeLatency: 5us
  cpuJitter: 1
  keepAlive: 5s
costs: { tcpReceive: 7us, tcpSend: 7us }
workload:
  - name: visitors
    arrival: { timetable: { rate: 800/s, connections: 16, threads: 2 } }
    mix: visitors
  - name: crowd
    arrival: { poisson: { rate: [{ from: 0s, rate: 100/s }, { from: 80ms, rate: 1k/s }], connections: 100 } }
    mix: buyers
    stop: 120ms
  - name: robots
    arrival: { constantRate: { rate: 100/s, connections: 10 } }
    mix: visitors
  - name: friends
    arrival: { closedLoop: { clients: 2, think: 1ms } }
    mix: visitors
variants:
  - name: Nightcore
    set: { check: on }
  - name: RPC servers
    set: { system: rpc }
  - name: OpenFaaS
    set: { system: openfaas }
  - name: Lambda
    set: { system: lambda }
measured: { request.p50: 3ms, request look.p99: 10ms }
expect:
  - request.p99 < 1s
  - request look.count > 0
