# I7: calls that have arrived wait, run, or have ended: none is counted otherwise.
#
# I7, at 28.306 ms: f1a: 0 wait and 1 run as the engine has it, but of those that came 0 wait and 0 run
# I7, at 29.145 ms: f1a: 1 wait and 1 run as the engine has it, but of those that came 1 wait and 0 run
# I7, at 131.322 ms: f1a: 1 wait and 1 run as the engine has it, but of those that came 1 wait and 0 run
# It breaks I1, I12 as well.
#
# Found by `bokisim fuzz --system nightcore --seed 3 --mutation B4`, run 8: 4 faults, 33 requests, 5 functions, 1 node;
# made small: 4 faults, 33 requests, 5 functions, 1 node.
# Replay it with `bokisim run` and the name of this file. Times are in nanoseconds, from the moment the cluster is up.

case:
  system: nightcore
  seed: 581253395
  mutation: deadWorkerRuns
  shuffleTies: true
  costs: true
  settings:
    {
      engineThreads: 2,
      gatewayThreads: 1,
      connectionsPerThread: 1,
      balancing: roundRobin,
      maxRunningPerNode: 2,
      rateExponent: 0,
      averageWeight: 0.001,
      averageSamplesMin: 2,
      rateTimeConstantNanos: 1435000,
      limitCoefficient: 1.5,
      expectedCoefficient: 1,
      concurrencyLimiter: true,
      growthIntervalNanos: 13419000,
      alwaysGrow: false,
      shrinking: true,
      directWrite: true,
      goSlotsPerThread: 8
    }
  network: { latency: { kind: constant, value: 112000 } }
  functions:
    - name: f1a
      language: cpp
      minWorkers: 1
      maxWorkers: 1
      outputBytes: 276
      steps:
        [
          { op: work, micros: 2 },
          { op: store },
          { op: call, fn: f2b, inputBytes: 10960 },
          { op: store },
          { op: call, fn: f2b, inputBytes: 265 },
          { op: call, fn: f2a, inputBytes: 34 }
        ]
    - name: f2a
      language: cpp
      minWorkers: 2
      maxWorkers: 2
      outputBytes: 261
      steps: [ { op: store }, { op: call, fn: f3b, inputBytes: 10960 }, { op: call, fn: f3a, inputBytes: 960 } ]
    - name: f2b
      language: go
      maxWorkers: 4
      outputBytes: 124
      steps:
        - { op: call, fn: f3b, inputBytes: 234 }
        - op: parallel
          calls: [ { fn: f3b, inputBytes: 262 }, { fn: f3b, inputBytes: 961 } ]
    - name: f3a
      language: cpp
      minWorkers: 2
      outputBytes: 959
      steps: [ { op: work, micros: 5 }, { op: store } ]
    - name: f3b
      language: go
      minWorkers: 1
      maxWorkers: 20
      outputBytes: 960
      steps: [ { op: work, micros: 48 } ]
  loads:
    [
      { fn: f1a, inputBytes: 962, atNanos: 1000000, count: 9, gapNanos: 0, connections: 9 },
      { fn: f1a, inputBytes: 1460, atNanos: 28874000, count: 5, gapNanos: 0, connections: 5 },
      { fn: f1a, inputBytes: 304, atNanos: 30280000, count: 17, gapNanos: 22000, connections: 2 },
      { fn: f2b, inputBytes: 10960, atNanos: 32913000, count: 2, gapNanos: 0, connections: 1 }
    ]
  faults:
    timed:
      - number: 0
        atNanos: 32583870
        forNanos: 90206000
        fault: { kind: crash, of: { part: running worker, count: 1 } }
      - number: 1
        atNanos: 17114760
        forNanos: 576000
        fault: { kind: crash, of: { part: running worker of f3a, count: 1 } }
      - number: 2
        atNanos: 28305180
        forNanos: 17442000
        fault: { kind: crash, of: { part: running worker of f1a, count: 1 } }
      - number: 3
        atNanos: 13823460
        forNanos: 126881000
        fault: { kind: crash, of: { part: running worker of f3a, count: 1 } }
  healNanos: 140704460
expected: { version: 0.1.0, digest: 60dd7267cd58677b, failures: [ I1, I12, I7 ] }
