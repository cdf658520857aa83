# Found by bokisim explore. abd violates linearizable in 10 steps. No counterexample within the bounds is shorter.

format: bokisim-schedule-1
case:
  system: abd
  mutation: quorumTooSmall
  workload: { clients: 2, operations: 1, mix: [ write, read ] }
  steps:
    - { timer: begin, at: client-1, choices: [ 0 ] } # 1
    - { deliver: query, from: client-1, to: replica-1, nth: 1 } # 2
    - { deliver: queried, from: replica-1, to: client-1, nth: 1 } # 3
    - { deliver: store, from: client-1, to: replica-1, nth: 2 } # 4
    - { deliver: stored, from: replica-1, to: client-1, nth: 2 } # 5
    - { timer: begin, at: client-2, choices: [ 1 ] } # 6
    - { deliver: query, from: client-2, to: replica-2, nth: 1 } # 7
    - { deliver: queried, from: replica-2, to: client-2, nth: 1 } # 8
    - { deliver: store, from: client-2, to: replica-1, nth: 2 } # 9
    - { deliver: stored, from: replica-1, to: client-2, nth: 1 } # 10
  ending: step
expected: { version: 0.11.0, digest: 1e736fe453733c2a, failures: [ linearizable ] }
