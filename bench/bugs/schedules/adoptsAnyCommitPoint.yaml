# A former primary adopts the commit point of another branch, and then rolls back an entry before it.
format: bokisim-schedule-1
case:
  system: bugs-mongodb
  mutation: adoptsAnyCommitPoint
  workload: { clients: 1, operations: 1, script: [write] }
  steps:
    # Term 1: node-1 writes its no-op, which no other node fetches.
    - { timer: election, at: node-1 }
    - { sync: { kind: synced, version: 1 }, at: node-1 }
    - { deliver: requestVote, from: node-1, to: node-2, nth: 1 }
    - { sync: { kind: synced, version: 1 }, at: node-2 }
    - { sync: { kind: synced, version: 2 }, at: node-2 }
    - { deliver: grantVote, from: node-2, to: node-1, nth: 1 }
    - { sync: { kind: synced, version: 2 }, at: node-1 }
    # Term 2: node-2 writes a rival no-op, and commits it with node-3.
    - { timer: election, at: node-2 }
    - { sync: { kind: synced, version: 3 }, at: node-2 }
    - { deliver: requestVote, from: node-2, to: node-3, nth: 1 }
    - { sync: { kind: synced, version: 1 }, at: node-3 }
    - { sync: { kind: synced, version: 2 }, at: node-3 }
    - { deliver: grantVote, from: node-3, to: node-2, nth: 1 }
    - { sync: { kind: synced, version: 4 }, at: node-2 }
    - { deliver: heartbeat, from: node-2, to: node-3, nth: 2 }
    - { deliver: fetch, from: node-3, to: node-2, nth: 2 }
    - { deliver: batch, from: node-2, to: node-3, nth: 3 }
    - { sync: { kind: synced, version: 3 }, at: node-3 }
    - { deliver: updatePosition, from: node-3, to: node-2, nth: 3 }
    # node-1 adopts the commit point of term 2, so its entry of term 1 counts as committed.
    - { timer: heartbeat, at: node-2 }
    - { deliver: heartbeat, from: node-2, to: node-1, nth: 4 }
    - { sync: { kind: synced, version: 3 }, at: node-1 }
    # node-1 syncs from node-2, and rolls that entry back.
    - { deliver: fetch, from: node-1, to: node-2, nth: 3 }
    - { deliver: diverged, from: node-2, to: node-1, nth: 5 }
  ending: step
