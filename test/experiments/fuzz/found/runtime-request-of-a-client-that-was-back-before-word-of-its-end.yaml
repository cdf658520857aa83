# I1: every call from outside is answered, and answered once.
#
# I1, at 112491.987 ms: a client's request, made at 1.014938 s, has no end after 112.5 s in which nothing was wrong
#
# Found by `bokisim fuzz --system nightcore --seed 44`, run 26100: 1 fault, 29 requests, 3 functions, 2 nodes; made
# small: 1 fault, 24 requests, 1 function, 1 node.
# It has been put right: `bokisim run` and the name of this file finds nothing any more. Times are in nanoseconds, from the
# moment the deployment is up.

case:
  system: nightcore
  seed: 617654019
  costs: true
  settings: { gatewayThreads: 4 }
  network: { latency: { kind: exponential, mean: 1304000, floor: 326000 } }
  functions:
    - { name: f2b, language: cpp, minWorkers: 0, maxWorkers: 20, outputBytes: 0, steps: [] }
  loads: [ { fn: f2b, inputBytes: 0, atNanos: 1000000, count: 24, gapNanos: 606000, connections: 29 } ]
  faults:
    timed:
      - number: 0
        atNanos: 13187540
        forNanos: 717000
        fault:
          kind: crash
          of: { names: [ client-load0 ] }
  healNanos: 13904540
