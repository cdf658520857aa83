# byLog: what a consumer gets is the oldest message before it in the log that nobody has.
#
# byLog, at 1.953 ms: the pop at 3 got nothing instead of the message at 1
#
# Found by `bokisim fuzz --system boki-queue --seed 1 --mutation B1`, run 7: 1 fault, 23 operations, 4 clients; made
# small: 0 faults, 4 operations, 1 client.
# Replay it with `bokisim run` and the name of this file. Times are in nanoseconds, from the moment the deployment is
# up.

format: bokisim-case-2
case:
  system: boki-queue
  seed: 908589078
  mutation: takesTwo
  requests:
    [
      { client: 3, atNanos: 0, operation: push },
      { client: 3, atNanos: 0, operation: push },
      { client: 3, atNanos: 0, operation: pop },
      { client: 3, atNanos: 0, operation: pop }
    ]
expected: { version: 0.8.0, digest: ed72d89659a0b19f, failures: [ byLog ] }
