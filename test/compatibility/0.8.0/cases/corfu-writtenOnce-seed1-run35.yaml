# writtenOnce: what a storage unit has at a position never changes.
#
# writtenOnce, at 436.033 ms: storage unit 1 wrote 106505 at 20, in epoch 3, where it had junk
# writtenOnce, at 463.066 ms: storage unit 5 wrote 106505 at 20, in epoch 3, where it had junk
#
# Found by `bokisim fuzz --system corfu --seed 1 --mutation B2`, run 35: 3 faults, 26 operations, 1 client; made small:
# 1 fault, 21 operations, 1 client.
# Replay it with `bokisim run` and the name of this file. Times are in nanoseconds, from the moment the deployment is
# up.

format: bokisim-case-2
case:
  system: corfu
  seed: 344137191
  mutation: replacesJunk
  settings:
    {
      replicas: 2,
      sequencers: 1,
      durable: false,
      patience: 10000000,
      fillWait: 20000000,
      probeEvery: 5000000,
      detection: 10000000
    }
  network: { latency: { kind: lognormal, median: 1077000, sigma: 2 } }
  requests:
    [
      { client: 1, atNanos: 0, operation: append },
      { client: 1, atNanos: 1065358, operation: append },
      { client: 1, atNanos: 1751122, operation: append },
      { client: 1, atNanos: 1751122, operation: append },
      { client: 1, atNanos: 3092749, operation: append },
      { client: 1, atNanos: 3092749, operation: append },
      { client: 1, atNanos: 3633899, operation: append },
      { client: 1, atNanos: 4022535, operation: append },
      { client: 1, atNanos: 159024079, operation: append },
      { client: 1, atNanos: 159674263, operation: append },
      { client: 1, atNanos: 160520684, operation: trim },
      { client: 1, atNanos: 160520684, operation: tail },
      { client: 1, atNanos: 161556947, operation: append },
      { client: 1, atNanos: 161556947, operation: append },
      { client: 1, atNanos: 162637532, operation: append },
      { client: 1, atNanos: 162643749, operation: append },
      { client: 1, atNanos: 163137759, operation: append },
      { client: 1, atNanos: 164595984, operation: append },
      { client: 1, atNanos: 164595984, operation: append },
      { client: 1, atNanos: 169503026, operation: trim },
      { client: 1, atNanos: 170985926, operation: latest }
    ]
  faults:
    timed:
      - number: 2
        atNanos: 109034000
        forNanos: 2079000
        fault:
          kind: pause
          of: { names: [ storage-1, storage-3 ] }
  healNanos: 122362000
expected: { version: 0.8.0, digest: cacbb28f7727d476, failures: [ writtenOnce ] }
