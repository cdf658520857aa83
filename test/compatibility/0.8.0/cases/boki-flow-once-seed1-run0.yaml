# once: no effect of a workflow takes place twice.
#
# once, at 1284.287 ms: an effect of a workflow took place 2 times
#
# Found by `bokisim fuzz --system boki-flow --seed 1 --mutation B1`, run 0: 6 faults, 40 operations, 1 client; made
# small: 1 fault, 19 operations, 1 client.
# Replay it with `bokisim run` and the name of this file. Times are in nanoseconds, from the moment the deployment is
# up.

format: bokisim-case-2
case:
  system: boki-flow
  seed: 2
  mutation: ownProposal
  costs: true
  settings: { workers: 3 }
  network: { latency: { kind: constant, value: 983000 } }
  requests:
    [
      { client: 1, atNanos: 0, operation: book },
      { client: 1, atNanos: 13293491, operation: book },
      { client: 1, atNanos: 22429129, operation: book },
      { client: 1, atNanos: 29772647, operation: book },
      { client: 1, atNanos: 39025365, operation: moveAtOnce },
      { client: 1, atNanos: 46478886, operation: book },
      { client: 1, atNanos: 46478886, operation: book },
      { client: 1, atNanos: 54472545, operation: buy },
      { client: 1, atNanos: 64446923, operation: book },
      { client: 1, atNanos: 70075356, operation: book },
      { client: 1, atNanos: 210541774, operation: moveAtOnce },
      { client: 1, atNanos: 224931222, operation: book },
      { client: 1, atNanos: 230530873, operation: book },
      { client: 1, atNanos: 242556139, operation: moveAtOnce },
      { client: 1, atNanos: 248042184, operation: buy },
      { client: 1, atNanos: 260600146, operation: book },
      { client: 1, atNanos: 260851190, operation: buy },
      { client: 1, atNanos: 265031783, operation: book },
      { client: 1, atNanos: 272887468, operation: book }
    ]
  faults:
    timed:
      - number: 5
        atNanos: 61352000
        forNanos: 6748000
        fault:
          kind: link
          of: { names: [ store-1, worker-2 ] }
          bothWays: false
          rule: { lossShare: 0.3 }
  healNanos: 274545468
expected: { version: 0.8.0, digest: 6083fdf2b3853169, failures: [ once ] }
