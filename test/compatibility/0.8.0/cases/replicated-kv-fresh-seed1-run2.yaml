# fresh: an answer shows all that was acknowledged before it was asked for.
#
# fresh, at 42.627 ms: get showed the log up to 3, after somebody was shown 4
# It breaks linearizable as well.
#
# Found by `bokisim fuzz --system replicated-kv --seed 1 --mutation B2`, run 2: 0 faults, 39 operations, 2 clients; made
# small: 0 faults, 5 operations, 2 clients.
# Replay it with `bokisim run` and the name of this file. Times are in nanoseconds, from the moment the deployment is
# up.

format: bokisim-case-2
case:
  system: replicated-kv
  seed: 2
  mutation: skipsTail
  settings: { log: erwin }
  requests:
    [
      { client: 2, atNanos: 39299000, operation: putTwo },
      { client: 2, atNanos: 39332000, operation: putTwo },
      { client: 1, atNanos: 0, operation: putTwo },
      { client: 2, atNanos: 39332000, operation: putTwo },
      { client: 2, atNanos: 41627000, operation: get }
    ]
expected: { version: 0.8.0, digest: d06361ed7c3126e0, failures: [ fresh, linearizable ] }
