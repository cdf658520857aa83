# onReplicas: an append is acknowledged when all replicas of one view have it.
#
# onReplicas, at 1.000 ms: 12 was acknowledged with 2 replicas
#
# Found by `bokisim fuzz --system erwin --seed 1 --mutation B1`, run 1: 6 faults, 21 operations, 2 clients; made small:
# 0 faults, 1 operation, 1 client.
# Replay it with `bokisim run` and the name of this file. Times are in nanoseconds, from the moment the deployment is
# up.

format: bokisim-case-2
case:
  system: erwin
  seed: 2
  mutation: acknowledgesMost
  requests: [ { client: 1, atNanos: 0, operation: append } ]
expected: { version: 0.8.0, digest: 109dd1fedc205bcd, failures: [ onReplicas ] }
