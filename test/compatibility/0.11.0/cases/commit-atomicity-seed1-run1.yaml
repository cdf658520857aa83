# atomicity: if one participant commits, all others can commit.
#
# atomicity, at 1.230 ms: participant-2 committed transaction 4099, but participant-1 is not prepared (after a step of
# participant-2)
#
# Found by `bokisim fuzz --system commit --seed 1 --load programs/commit.mts`, run 1: 3 faults, 9 operations, 3 clients;
# shrunk to 1 fault, 3 operations, 1 client.
# Replay it by passing this file to `bokisim run`. Times are in nanoseconds since the deployment came up.

format: bokisim-case-2
case:
  system: commit
  seed: 2
  requests:
    [
      { client: 2, atNanos: 0, operation: transact },
      { client: 2, atNanos: 595729, operation: transact },
      { client: 2, atNanos: 0, operation: transact }
    ]
  faults:
    timed:
      - number: 1
        atNanos: 956000
        forNanos: 0
        fault:
          kind: crash
          of: { names: [ participant-1 ] }
          wholeHost: true
  healNanos: 1063000
expected: { version: 0.11.0, digest: 825534ee4315a42e, failures: [ atomicity ], program: ffe61e7b281f69cd }
