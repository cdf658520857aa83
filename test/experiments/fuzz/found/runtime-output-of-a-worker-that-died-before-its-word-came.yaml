# I12: a payload is in a file if it does not fit a message, and the file does not outlive its call.
#
# I12, at 18064.364 ms: node 1: the output file of call 1, made at 1.004608 s, is still there
#
# Found by `bokisim fuzz --system nightcore --seed 41`, run 5511: 2 faults, 77 requests, 1 function, 1 node; made small:
# 1 fault, 5 requests, 1 function, 1 node.
# It has been put right: `bokisim run` and the name of this file finds nothing any more. Times are in nanoseconds, from the
# moment the deployment is up.

case:
  system: nightcore
  seed: 771347835
  costs: true
  settings: { engineThreads: 4, connectionsPerThread: 3 }
  network: { latency: { kind: constant, value: 1788000 } }
  functions:
    - { name: f1a, language: python, minWorkers: 2, maxWorkers: 2, outputBytes: 1460, steps: [] }
  loads:
    [
      { fn: f1a, inputBytes: 0, atNanos: 1000000, count: 1, gapNanos: 360000, connections: 39 },
      { fn: f1a, inputBytes: 0, atNanos: 1240000, count: 4, gapNanos: 40000, connections: 38 }
    ]
  faults:
    timed:
      - number: 0
        atNanos: 4812800
        forNanos: 59551000
        fault: { kind: crash, of: { part: running worker, count: 1 } }
  healNanos: 64363800
