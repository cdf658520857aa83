# I14: a pool asks for a worker at most once in an interval.
#
# I14, at 9.569 ms: f1a: a worker is asked for 0 ms after the last one, less than 3.077 ms
# I14, at 9.569 ms: f1a: a worker is asked for 0 ms after the last one, less than 3.077 ms
# I14, at 9.569 ms: f1a: a worker is asked for 0 ms after the last one, less than 3.077 ms
#
# Found by `bokisim fuzz --system nightcore --seed 1 --profile published`, run 33: 0 faults, 61 requests, 1 function, 2
# nodes; made small: 0 faults, 15 requests, 1 function, 1 node.
# Replay it with `bokisim run` and the name of this file. Times are in nanoseconds, from the moment the cluster is up.

case:
  system: nightcore
  seed: 244438227
  settings:
    {
      engineThreads: 4,
      gatewayThreads: 4,
      connectionsPerThread: 1,
      balancing: roundRobin,
      maxRunningPerNode: 0,
      rateExponent: 0,
      averageWeight: 0.05,
      averageSamplesMin: 8,
      rateTimeConstantNanos: 0,
      limitCoefficient: 1.5,
      expectedCoefficient: 1,
      concurrencyLimiter: true,
      growthIntervalNanos: 3077000,
      alwaysGrow: false,
      shrinking: false,
      goSlotsPerThread: 1,
      growthThrottle: shipped,
      limitTime: running,
      limitRounding: nearest,
      limitOnDrain: false,
      fifo: false,
      limitAtLeastOne: false,
      failureHandling: false,
      waitForNode: false,
      gatewayFifo: false,
      nodesLeave: false,
      gatewayLost: goOn,
      workerLost: forget,
      droppedCalls: forget,
      callerChecked: false,
      callTimeoutNanos: 0
    }
  network: { latency: { kind: constant, value: 288000 } }
  functions:
    - name: f1a
      language: cpp
      minWorkers: 1
      maxWorkers: 20
      outputBytes: 0
      steps: [ { op: store } ]
  loads:
    [
      { fn: f1a, inputBytes: 0, atNanos: 0, count: 9, gapNanos: 0, connections: 15 },
      { fn: f1a, inputBytes: 0, atNanos: 8968000, count: 6, gapNanos: 0, connections: 7 }
    ]
expected: { version: 0.1.0, digest: 3080c2806eab2fcc, failures: [ I14 ] }
