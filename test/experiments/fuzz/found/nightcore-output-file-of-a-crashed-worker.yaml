# Nightcore I12. A worker wrote a call's output file and crashed before the engine received its completion message. The
# file was never removed.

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
