# yaml-language-server: $schema=../application.schema.json
# An invented shop. `pricing` has 2 replicas with 2 cores each and needs 10 ms per call, so it serves almost
# 400 calls per second. `checkout` waits 500 ms for it and makes up to three attempts.
name: checkout
summary: Two services, with a timeout and retries between them
functions:
  checkout:
    language: go
    methods:
      Pay:
        steps:
          - cpu: 1ms
          - call:
              to: pricing.Quote
              timeout: 500ms
              retry: { attempts: 3, backoff: 50ms, jitter: 100% }
  pricing:
    language: go
    replicas: 2
    cores: 2
    methods:
      Quote: { steps: [{ cpu: exponential 10ms }] }
requests:
  pay: { call: checkout.Pay }
mixes:
  shoppers: { pay: 100% }
