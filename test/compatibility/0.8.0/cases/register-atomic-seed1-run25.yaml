# atomic: reads and writes are as if each happened at one moment.
#
# atomic, at 13.306 ms: no order of the operations explains what the reads returned
#
# Found by `bokisim fuzz --system register --seed 1 --load copies.mts`, run 25: 0 faults, 59 operations, 3 clients; made
# small: 0 faults, 12 operations, 2 clients.
# Replay it with `bokisim run` and the name of this file. Times are in nanoseconds, from the moment the deployment is
# up.

format: bokisim-case-2
case:
  system: register
  seed: 2
  network: { latency: { kind: lognormal, median: 82000, sigma: 2 } }
  requests:
    [
      { client: 2, atNanos: 0, operation: read },
      { client: 2, atNanos: 0, operation: read },
      { client: 2, atNanos: 0, operation: read },
      { client: 2, atNanos: 0, operation: read },
      { client: 2, atNanos: 0, operation: read },
      { client: 2, atNanos: 0, operation: read },
      { client: 2, atNanos: 0, operation: read },
      { client: 2, atNanos: 11031546, operation: write },
      { client: 3, atNanos: 11039090, operation: read },
      { client: 3, atNanos: 11340694, operation: read },
      { client: 3, atNanos: 11418807, operation: read },
      { client: 2, atNanos: 11743542, operation: read }
    ]
expected: { version: 0.8.0, digest: 112e13c389f807ec, failures: [ atomic ], program: 38e3fa6f342c5a9b }
