# L3: the records of an earlier view stay readable: an engine has their index, or rebuilds it for a read.
#
# L3, at 102.000 ms: every replica of the index of view 0 is lost and none was rebuilt, so reads that search this view
# and its 0 records cannot complete
#
# Found by `bokisim fuzz --seed 29747753`, run 0: 19 faults, 152 operations, 10 nodes; shrunk to 1 fault, 3 operations,
# 4 nodes.
# Replay it by passing this file to `bokisim run`. Times are in nanoseconds since the deployment came up.

format: bokisim-case-2
case:
  system: boki
  seed: 6
  population: { engines: 1, storages: 1, sequencers: 1, spareEngines: 1 }
  settings: { metalogReplicas: 1, userlogReplicas: 1, indexReplicas: 1 }
  requests:
    - atNanos: 46201411
      logBook: 1
      operations: [ { op: readPrev, tag: 1, at: start } ]
    - atNanos: 62935138
      logBook: 1
      operations:
        - { op: append, tags: [] }
        - { op: trim, tag: 0, at: { back: 0 } }
  faults:
    timed:
      - number: 2
        atNanos: 0
        forNanos: 89344000
        fault:
          kind: partition
          shape: oneWay
          of: { names: [ engine-1 ] }
          from: { names: [ zookeeper ] }
  healNanos: 90000000
  startUpNanos: 55000000
