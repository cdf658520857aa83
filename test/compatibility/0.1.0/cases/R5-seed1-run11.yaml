# R5: a read over several views finds what one log of all of them would.
#
# R5, at 14.355 ms: readPrev from 0000000100000001 in LogBook 1 with tag 2, on engine 1, returns 0000000100000000; as of
# metalog position 0 it is 0000000100000001
# It breaks R2, H2 as well.
#
# Found by `bokisim fuzz --seed 1 --mutation readPrevStrict`, run 11: 4 faults, 64 operations, 6 nodes; made small: 1
# fault, 4 operations, 4 nodes.
# Replay it with `bokisim run` and the name of this file. Times are in nanoseconds, from the moment the cluster is up.

case:
  seed: 2
  mutation: readPrevStrict
  cluster: { engines: 1, storages: 2, sequencers: 1 }
  boki: { metalogReplicas: 1, userlogReplicas: 2, indexReplicas: 1, engineCache: false }
  calls:
    - atNanos: 2346000
      logBook: 1
      operations:
        - { op: append, tags: [ 2 ] }
    - atNanos: 2045000
      logBook: 1
      operations:
        - { op: append, tags: [ 2 ] }
        - { op: append, tags: [] }
        - { op: readPrev, tag: 2, at: { back: 1, plus: 1 } }
  faults:
    timed:
      - number: 2
        atNanos: 3294000
        forNanos: 238000
        fault:
          kind: crash
          of: { names: [ storage-1 ] }
          wholeHost: true
          disk: kept
  healNanos: 3838000
expected: { version: 0.1.0, digest: c09d73e960a3643f, failures: [ H2, R2, R5 ] }
