# Found by bokisim explore. tickets violates unique in 8 steps. No counterexample within the bounds is shorter.

format: bokisim-schedule-1
case:
  system: tickets
  workload: { clients: 2, operations: 1, mix: [ take ] }
  steps:
    - { timer: begin, at: client-1 } # 1
    - { deliver: take, from: client-1, to: server-1, nth: 1 } # 2
    - { deliver: ticket, from: server-1, to: client-1, nth: 1 } # 3
    - { crash: server-1 } # 4
    - { restart: server-1 } # 5
    - { timer: begin, at: client-2 } # 6
    - { deliver: take, from: client-2, to: server-1, nth: 1 } # 7
    - { deliver: ticket, from: server-1, to: client-2, nth: 1 } # 8
  ending: step
expected: { version: 0.13.0, digest: d76a8b1955d2611a, failures: [ unique ], program: 2f3292cdeafbaea1 }
