# I14: a pool asks for a worker at most once in an interval.
#
# I14, at 3.262 ms: f3a: a worker is asked for 2.996835 ms after the last one, less than 5 ms
#
# Found by `bokisim fuzz --system nightcore --seed 1 --mutation B1`, run 7: 2 faults, 91 requests, 5 functions, 1 node;
# made small: 0 faults, 5 requests, 3 functions, 1 node.
# Replay it with `bokisim run` and the name of this file. Times are in nanoseconds, from the moment the deployment is
# up.

format: bokisim-case-2
case:
  system: nightcore
  seed: 1
  mutation: throttleInverted
  requests: [ { fn: f2a, inputBytes: 0, atNanos: 0, count: 5, gapNanos: 785000, connections: 33 } ]
  functions:
    - name: f2a
      language: go
      maxWorkers: 4
      outputBytes: 0
      steps: [ { op: callAsync, fn: f3a, inputBytes: 0 }, { op: call, fn: f3a, inputBytes: 0 } ]
    - name: f3a
      language: go
      minWorkers: 0
      maxWorkers: 20
      outputBytes: 0
      steps:
        - op: parallel
          calls: [ { fn: f4a, inputBytes: 0 } ]
    - { name: f4a, language: go, minWorkers: 4, maxWorkers: 4, outputBytes: 0, steps: [] }
expected: { version: 0.8.0, digest: 6ece72b5fa2732f9, failures: [ I14 ] }
