# S1: what is attached to a record as an object is that object right behind the record.
#
# S1, at 1.000 ms: what is attached to a record as an object is that object right behind the record
#
# Found by `bokisim fuzz --system boki-store --seed 1 --mutation B1`, run 0: 1 fault, 15 operations, 4 clients; made
# small: 0 faults, 3 operations, 1 client.
# Replay it with `bokisim run` and the name of this file. Times are in nanoseconds, from the moment the deployment is
# up.

format: bokisim-case-2
case:
  system: boki-store
  seed: 58691126
  mutation: viewOfNewest
  requests:
    [
      { client: 4, atNanos: 0, operation: add },
      { client: 4, atNanos: 0, operation: add },
      { client: 4, atNanos: 0, operation: add }
    ]
expected: { version: 0.8.0, digest: 09c5550de7b4d8c9, failures: [ S1 ] }
