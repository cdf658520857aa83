# The harmless change frozenPrimaryCommits lets a frozen primary commit. The commit makes room for a waiting trim,
# which must not become an entry after the primary's seal report.

format: bokisim-case-2
case:
  system: boki
  seed: 708725679
  mutation: frozenPrimaryCommits
  population: { engines: 1, sequencers: 2 }
  settings: { metalogReplicas: 2, userlogReplicas: 2, indexReplicas: 1, sealTailEntries: 8 }
  network: { zookeeperDelay: { kind: uniform, low: 50000, high: 3000000 } }
  requests:
    - atNanos: 69630227
      logBook: 1
      operations: [ { op: trim, tag: 3, at: start } ]
  faults:
    timed:
      - number: 41
        atNanos: 69630228
        forNanos: 2835000
        fault:
          kind: pause
          of: { names: [ sequencer-1 ] }
      - number: 49
        atNanos: 71395133
        forNanos: 16075000
        fault:
          kind: link
          of: { names: [ storage-1, sequencer-2 ] }
          to: { names: [ zookeeper, sequencer-1 ] }
          bothWays: false
          rule: { extraLatency: { kind: constant, value: 66805000 } }
      - number: 57
        atNanos: 109492144
        forNanos: 407000
        fault:
          kind: link
          of: { names: [ zookeeper ] }
          to: { names: [ sequencer-1 ] }
          bothWays: false
          rule: { extraLatency: { kind: constant, value: 55823000 } }
  healNanos: 168918322
  startUpNanos: 73000000
