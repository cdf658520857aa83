# The delayed abort of one transaction discards the first record of the next, which its producer commits.
format: bokisim-schedule-1
case:
  system: bugs-transactions
  mutation: keepsEpoch
  workload: { clients: 1, operations: 2, mix: [commit, abort] }
  steps:
    # The first transaction writes to both partitions through broker-1.
    - { timer: begin, at: client-1, choices: [1, 0, 0, 0] }
    - { deliver: transact, from: client-1, to: producer-1, nth: 1 }
    - { deliver: addPartition, from: producer-1, to: broker-1, nth: 1 }
    - { deliver: addPartition, from: broker-1, to: coordinator-1, nth: 1 }
    - { deliver: done, from: coordinator-1, to: broker-1, nth: 1 }
    - { deliver: done, from: broker-1, to: producer-1, nth: 1 }
    - { deliver: produce, from: producer-1, to: broker-1, nth: 2 }
    - { deliver: produce, from: broker-1, to: partition-1, nth: 1 }
    - { deliver: done, from: partition-1, to: broker-1, nth: 1 }
    - { deliver: done, from: broker-1, to: producer-1, nth: 2 }
    - { deliver: addPartition, from: producer-1, to: broker-1, nth: 3 }
    - { deliver: addPartition, from: broker-1, to: coordinator-1, nth: 2 }
    - { deliver: done, from: coordinator-1, to: broker-1, nth: 2 }
    - { deliver: done, from: broker-1, to: producer-1, nth: 3 }
    - { deliver: produce, from: producer-1, to: broker-1, nth: 4 }
    - { deliver: produce, from: broker-1, to: partition-2, nth: 1 }
    - { deliver: done, from: partition-2, to: broker-1, nth: 1 }
    - { deliver: done, from: broker-1, to: producer-1, nth: 4 }
    # Its EndTxn is delayed. The producer times out, and aborts through broker-2.
    - { timer: request, at: producer-1 }
    - { deliver: endTxn, from: producer-1, to: broker-2, nth: 1 }
    - { deliver: endTxn, from: broker-2, to: coordinator-1, nth: 1 }
    - { deliver: done, from: coordinator-1, to: broker-2, nth: 1 }
    - { deliver: done, from: broker-2, to: producer-1, nth: 1 }
    - { deliver: writeMarker, from: coordinator-1, to: partition-1, nth: 1 }
    - { deliver: markerWritten, from: partition-1, to: coordinator-1, nth: 1 }
    - { deliver: writeMarker, from: coordinator-1, to: partition-2, nth: 1 }
    - { deliver: markerWritten, from: partition-2, to: coordinator-1, nth: 1 }
    - { deliver: finished, from: producer-1, to: client-1, nth: 1 }
    # The second transaction writes its first record.
    - { timer: begin, at: client-1, choices: [0, 0, 0, 0] }
    - { deliver: transact, from: client-1, to: producer-1, nth: 2 }
    - { deliver: addPartition, from: producer-1, to: broker-2, nth: 2 }
    - { deliver: addPartition, from: broker-2, to: coordinator-1, nth: 2 }
    - { deliver: done, from: coordinator-1, to: broker-2, nth: 2 }
    - { deliver: done, from: broker-2, to: producer-1, nth: 2 }
    - { deliver: produce, from: producer-1, to: broker-2, nth: 3 }
    - { deliver: produce, from: broker-2, to: partition-1, nth: 1 }
    - { deliver: done, from: partition-1, to: broker-2, nth: 1 }
    - { deliver: done, from: broker-2, to: producer-1, nth: 3 }
    # The delayed EndTxn aborts that record.
    - { deliver: endTxn, from: producer-1, to: broker-1, nth: 5 }
    - { deliver: endTxn, from: broker-1, to: coordinator-1, nth: 3 }
    - { deliver: writeMarker, from: coordinator-1, to: partition-1, nth: 2 }
    - { deliver: markerWritten, from: partition-1, to: coordinator-1, nth: 2 }
    # The producer writes the second record, and asks to commit.
    - { deliver: addPartition, from: producer-1, to: broker-2, nth: 4 }
    - { deliver: addPartition, from: broker-2, to: coordinator-1, nth: 3 }
    - { deliver: done, from: coordinator-1, to: broker-2, nth: 3 }
    - { deliver: done, from: broker-2, to: producer-1, nth: 4 }
    - { deliver: produce, from: producer-1, to: broker-2, nth: 5 }
    - { deliver: produce, from: broker-2, to: partition-2, nth: 1 }
    - { deliver: done, from: partition-2, to: broker-2, nth: 1 }
    - { deliver: done, from: broker-2, to: producer-1, nth: 5 }
  ending: step
