# Two replicas forget their part in a view change, which later completes without a committed operation.
format: bokisim-schedule-1
case:
  system: bugs-vr-recovery
  mutation: forgetsViewChange
  workload: { clients: 1, operations: 1, script: [request] }
  steps:
    - { sync: { kind: started }, at: replica-1 }
    - { sync: { kind: started }, at: replica-2 }
    - { sync: { kind: started }, at: replica-3 }
    # replica-2 starts a view change, crashes, and recovers into view 0.
    - { timer: idle, at: replica-2 }
    - { crash: replica-2 }
    - { restart: replica-2 }
    - { sync: { kind: started }, at: replica-2 }
    - { deliver: recovery, from: replica-2, to: replica-1, nth: 2 }
    - { deliver: recovery, from: replica-2, to: replica-3, nth: 2 }
    - { deliver: recoveryResponse, from: replica-1, to: replica-2, nth: 1 }
    - { deliver: recoveryResponse, from: replica-3, to: replica-2, nth: 1 }
    # replica-3 votes for view 1, crashes, and also recovers into view 0.
    - { deliver: startViewChange, from: replica-2, to: replica-3, nth: 1 }
    - { crash: replica-3 }
    - { restart: replica-3 }
    - { sync: { kind: started }, at: replica-3 }
    - { deliver: recovery, from: replica-3, to: replica-1, nth: 2 }
    - { deliver: recovery, from: replica-3, to: replica-2, nth: 4 }
    - { deliver: recoveryResponse, from: replica-1, to: replica-3, nth: 1 }
    - { deliver: recoveryResponse, from: replica-2, to: replica-3, nth: 3 }
    # View 0: replica-1 commits an operation with replica-3.
    - { deliver: request, from: client-1, to: replica-1, nth: 1 }
    - { deliver: prepare, from: replica-1, to: replica-3, nth: 2 }
    - { deliver: prepareOk, from: replica-3, to: replica-1, nth: 3 }
    # The old vote makes replica-2 the primary of view 1, with an empty log.
    - { deliver: doViewChange, from: replica-3, to: replica-2, nth: 3 }
  ending: step
