# No view followed one whose only informed member had crashed before it started.


format: bokisim-case-2
case:
  system: erwin
  seed: 1
  settings: { replicas: 2, probeEvery: 5000000, detection: 50000000 }
  requests: [ { client: 1, atNanos: 0, operation: latest } ]
  faults:
    timed:
      - number: 11
        atNanos: 336209777
        forNanos: 78672000
        fault:
          kind: pause
          of: { names: [ replica-1 ] }
      - number: 13
        atNanos: 385802582
        forNanos: 54667000
        fault:
          kind: pause
          of: { names: [ replica-2 ] }
      - number: 15
        atNanos: 433832394
        forNanos: 71908000
        fault:
          kind: pause
          of: { names: [ replica-1 ] }
      - number: 16
        atNanos: 500441424
        forNanos: 8399000
        fault:
          kind: partition
          shape: oneWay
          of: { names: [ auxiliary-1 ] }
          from: { names: [ controller-1 ] }
      - number: 42
        atNanos: 519771000
        forNanos: 0
        fault:
          kind: crash
          of: { names: [ replica-2 ] }
          wholeHost: true
  healNanos: 527403000
