# onAll: what a cut orders is on all servers of its shard.
#
# onAll, at 22.200 ms: cut 0 orders 1 records of segment 3, of which server 7 has 0
#
# Found by `bokisim fuzz --system scalog --seed 1 --mutation B2`, run 0: 3 faults, 15 operations, 4 clients; made small:
# 0 faults, 1 operation, 1 client.
# Replay it with `bokisim run` and the name of this file. Times are in nanoseconds, from the moment the deployment is
# up.

format: bokisim-case-2
case:
  system: scalog
  seed: 28
  mutation: countsOwn
  requests: [ { client: 3, atNanos: 21745281, operation: append } ]
  healNanos: 24661010
expected: { version: 0.8.0, digest: 867e9e4635bc6286, failures: [ onAll ] }
