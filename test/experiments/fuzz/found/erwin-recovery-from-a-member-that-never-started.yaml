# A replica that missed view 1 is added to view 2. The only other member crashes before that view starts. The next
# view change must not recover from the stale replica, whose order differs from the stable one.

format: bokisim-case-2
case:
  system: erwin
  seed: 21
  settings: { spares: 0, probeEvery: 50000000, detection: 50000000 }
  network: { latency: { kind: lognormal, median: 80000, sigma: 2 } }
  requests: [ { client: 1, atNanos: 48493000, operation: append }, { client: 1, atNanos: 48496000, operation: append } ]
  faults:
    timed:
      - number: 5
        atNanos: 0
        forNanos: 74948000
        fault:
          kind: pause
          of: { names: [ replica-2 ] }
      - number: 8
        atNanos: 466785596
        forNanos: 111988000
        fault:
          kind: pause
          of: { names: [ replica-1 ] }
      - number: 9
        atNanos: 275323000
        forNanos: 47649000
        fault:
          kind: pause
          of: { names: [ auxiliary-1 ] }
      - number: 17
        atNanos: 598773597
        forNanos: 0
        fault:
          kind: crash
          of: { names: [ replica-3 ] }
          wholeHost: true
  healNanos: 677320405
