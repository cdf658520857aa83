# abort: no role gives up.
#
# abort, at 41.001 ms: storage 1 gives up: storage of log 1 is at 2, the end is at 0
# abort, at 41.277 ms: engine 1 gives up: producer of log 1 is at 2, the end is at 0
# abort, at 41.450 ms: sequencer 1 gives up: primary of log 1 is 2 entries ahead of its end
# It breaks S1, L1, I1 as well.
#
# Found by `bokisim fuzz --seed 77`, run 2631: 4 faults, 133 operations, 5 nodes; made small: 2 faults, 2 operations, 5
# nodes.
# It has been put right: `bokisim run` and the name of this file finds nothing any more. Times are in nanoseconds, from the
# moment the cluster is up.

case:
  seed: 1
  cluster: { engines: 1, storages: 1 }
  boki: { metalogReplicas: 2, userlogReplicas: 1, indexReplicas: 1 }
  calls:
    - atNanos: 0
      logBook: 1
      operations:
        - { op: append, tags: [] }
    - atNanos: 0
      logBook: 1
      operations:
        - { op: append, tags: [] }
  faults:
    timed:
      - number: 1
        atNanos: 1000
        forNanos: 43824000
        fault:
          kind: partition
          shape: symmetric
          of: { names: [sequencer-1, sequencer-2] }
          from: { names: [zookeeper] }
      - number: 3
        atNanos: 9611000
        forNanos: 0
        fault:
          kind: crash
          of: { names: [sequencer-2] }
          wholeHost: true
  healNanos: 31898000
