# A3: a cut orders only records that every storage node of their shard holds without a gap.
#
# A3, at 0.462 ms: entry 0 of log 1 orders records 0 to 0 of engine 2, but storage node 1 does not hold record 0
# It breaks D1 as well.
#
# Found by `bokisim fuzz --seed 1 --mutation B1`, run 0: 5 faults, 169 operations, 14 nodes; made small: 1 fault, 1
# operation, 5 nodes.
# Replay it with `bokisim run` and the name of this file. Times are in nanoseconds, from the moment the deployment is
# up.

format: bokisim-case-2
case:
  system: boki
  seed: 1
  mutation: cutUsesMax
  population: { engines: 2, storages: 2, sequencers: 1 }
  settings: { indexReplicas: 2, userlogReplicas: 2, metalogReplicas: 1 }
  requests:
    - atNanos: 1000
      logBook: 1
      operations:
        - { op: append, tags: [] }
    - { atNanos: 0, logBook: 1, operations: [] }
  faults:
    timed:
      - number: 1
        atNanos: 0
        forNanos: 371000
        fault:
          kind: link
          of: { names: [ engine-2 ] }
          to: { part: nodes }
          bothWays: false
          rule: { corruptShare: 0.1 }
  healNanos: 1941000
expected: { version: 0.8.0, digest: 1153e6f4e3d3cb2f, failures: [ A3, D1 ] }
