# The tail counted a record that the leader never got, so no read of the last position succeeded.


format: bokisim-case-2
case:
  system: erwin
  seed: 421959054
  network: { latency: { kind: constant, value: 1233000 } }
  requests: [ { client: 3, atNanos: 3464783, operation: place } ]
  faults:
    timed:
      - number: 0
        atNanos: 4396000
        fault:
          kind: reset
          of: { names: [ replica-1 ] }
      - number: 1
        atNanos: 6798000
        forNanos: 0
        fault:
          kind: crash
          of: { names: [ client-3 ] }
  healNanos: 9501000
