# unlocked: when nobody is there any more, no item is locked.
#
# unlocked, at 28.422 ms: accounts/c is locked
# It breaks whole, serial as well.
#
# Found by `bokisim fuzz --system beldi --seed 1 --mutation B2`, run 1: 1 fault, 16 operations, 1 client; made small: 0
# faults, 1 operation, 1 client.
# Replay it with `bokisim run` and the name of this file. Times are in nanoseconds, from the moment the deployment is
# up.

format: bokisim-case-2
case:
  system: beldi
  seed: 1
  mutation: linksEmptyRow
  shuffleTies: true
  settings: { retryAfter: 10000000, rowCapacity: 1 }
  requests: [ { client: 1, atNanos: 0, operation: move } ]
expected: { version: 0.8.0, digest: 034a87c4b6f20f15, failures: [ serial, unlocked, whole ] }
