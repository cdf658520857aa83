# The records of a crashed client filled the memory of the replicas other than the leader.


format: bokisim-case-2
case:
  system: erwin
  seed: 177667667
  settings: { memory: 16384 }
  requests:
    [
      { client: 1, atNanos: 0, operation: append },
      { client: 1, atNanos: 0, operation: place },
      { client: 1, atNanos: 0, operation: place },
      { client: 1, atNanos: 0, operation: place },
      { client: 1, atNanos: 0, operation: place }
    ]
  faults:
    timed:
      - number: 0
        atNanos: 0
        fault:
          kind: partition
          shape: oneWay
          of: { names: [ client-1 ] }
          from: { names: [ replica-1 ] }
      - number: 3
        atNanos: 17000
        forNanos: 0
        fault:
          kind: crash
          of: { names: [ client-1 ] }
  healNanos: 118888000
