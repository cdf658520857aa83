# A serial read misses a timed-out write, and the next serial read finishes that write.
format: bokisim-schedule-1
case:
  system: bugs-cassandra
  mutation: skipsEmptyProposal
  workload: { clients: 1, operations: 3, script: [cas, read, read] }
  steps:
    # The write prepares a ballot, and its condition is true.
    - { deliver: read, from: client-1, to: replica-1, nth: 1 }
    - { sync: 1, at: replica-1 }
    - { deliver: data, from: replica-1, to: client-1, nth: 1 }
    - { deliver: read, from: client-1, to: replica-2, nth: 1 }
    - { sync: 1, at: replica-2 }
    - { deliver: data, from: replica-2, to: client-1, nth: 1 }
    - { deliver: prepare, from: client-1, to: replica-1, nth: 2 }
    - { sync: 2, at: replica-1 }
    - { deliver: promise, from: replica-1, to: client-1, nth: 2 }
    - { deliver: prepare, from: client-1, to: replica-2, nth: 2 }
    - { sync: 2, at: replica-2 }
    - { deliver: promise, from: replica-2, to: client-1, nth: 2 }
    - { deliver: read, from: client-1, to: replica-1, nth: 3 }
    - { sync: 3, at: replica-1 }
    - { deliver: data, from: replica-1, to: client-1, nth: 3 }
    - { deliver: read, from: client-1, to: replica-2, nth: 3 }
    - { sync: 3, at: replica-2 }
    - { deliver: data, from: replica-2, to: client-1, nth: 3 }
    # Only replica-1 accepts the proposal, and the write times out.
    - { deliver: propose, from: client-1, to: replica-1, nth: 4 }
    - { sync: 4, at: replica-1 }
    - { deliver: accepted, from: replica-1, to: client-1, nth: 4 }
    - { timer: 0, at: client-1 }
    # The first serial read uses the other two replicas, and returns version 0.
    - { deliver: prepare, from: client-1, to: replica-2, nth: 5 }
    - { sync: 4, at: replica-2 }
    - { deliver: promise, from: replica-2, to: client-1, nth: 4 }
    - { deliver: prepare, from: client-1, to: replica-3, nth: 5 }
    - { sync: 1, at: replica-3 }
    - { deliver: promise, from: replica-3, to: client-1, nth: 1 }
    - { deliver: read, from: client-1, to: replica-2, nth: 6 }
    - { sync: 5, at: replica-2 }
    - { deliver: data, from: replica-2, to: client-1, nth: 5 }
    - { deliver: read, from: client-1, to: replica-3, nth: 6 }
    - { sync: 2, at: replica-3 }
    - { deliver: data, from: replica-3, to: client-1, nth: 2 }
    # The second serial read finds the proposal on replica-1, and finishes it.
    - { deliver: prepare, from: client-1, to: replica-1, nth: 7 }
    - { sync: 5, at: replica-1 }
    - { deliver: promise, from: replica-1, to: client-1, nth: 5 }
    - { deliver: prepare, from: client-1, to: replica-2, nth: 7 }
    - { sync: 6, at: replica-2 }
    - { deliver: promise, from: replica-2, to: client-1, nth: 6 }
    - { deliver: propose, from: client-1, to: replica-1, nth: 8 }
    - { sync: 6, at: replica-1 }
    - { deliver: accepted, from: replica-1, to: client-1, nth: 6 }
    - { deliver: propose, from: client-1, to: replica-2, nth: 8 }
    - { sync: 7, at: replica-2 }
    - { deliver: accepted, from: replica-2, to: client-1, nth: 7 }
    - { deliver: commit, from: client-1, to: replica-1, nth: 9 }
    - { sync: 7, at: replica-1 }
    - { deliver: committed, from: replica-1, to: client-1, nth: 7 }
    - { deliver: commit, from: client-1, to: replica-2, nth: 9 }
    - { sync: 8, at: replica-2 }
    - { deliver: committed, from: replica-2, to: client-1, nth: 8 }
    # It prepares a new ballot, and returns version 1.
    - { deliver: prepare, from: client-1, to: replica-1, nth: 10 }
    - { sync: 8, at: replica-1 }
    - { deliver: promise, from: replica-1, to: client-1, nth: 8 }
    - { deliver: prepare, from: client-1, to: replica-2, nth: 10 }
    - { sync: 9, at: replica-2 }
    - { deliver: promise, from: replica-2, to: client-1, nth: 9 }
    - { deliver: read, from: client-1, to: replica-1, nth: 11 }
    - { sync: 9, at: replica-1 }
    - { deliver: data, from: replica-1, to: client-1, nth: 9 }
    - { deliver: read, from: client-1, to: replica-2, nth: 11 }
    - { sync: 10, at: replica-2 }
    - { deliver: data, from: replica-2, to: client-1, nth: 10 }
  ending: step
