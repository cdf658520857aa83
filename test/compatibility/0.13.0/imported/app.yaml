# yaml-language-server: $schema=../node_modules/bokisim/scenarios/application.schema.json
# Imported from 400 traces. Payload sizes are not recorded, and keep their defaults.
#
# Each method starts with its self time: its span's duration minus its calls. Traces do not show how much
# of that was computing (`cpu`, which can understate capacity) or waiting (`sleep`, which can overstate it).
# Where a limit was fitted, the times exclude the queueing that the limit causes.
# If a call's transport took less time than `system: rpc` charges, the difference is taken off the callee.
name: imported
summary: 3 services, imported from 400 traces
# `run` and `capacity` warn about higher loads than these.
recorded: { rates: [7.66/s, 38.2/s], resources: fitted }
variables:
  # Calls took longer at the caller than at the callee. The steps `sleep: [..., transport]` hold that time,
  # less the 0.1 to 0.3 ms that `system: rpc` models. Set this to 0 if a platform replaces the transport.
  transport: 1
stores:
  db: { kind: generic } # each step has its recorded latency
functions:
  front:
    language: go # assumed; the traces name no language
    methods:
      # Get: 400 calls in 400 traces
      Get:
        steps:
          - cpu: { quantiles: { 0%: 2.63ms, 25%: 4.64ms, 50%: 5.66ms, 83.4%: 7.56ms, 95%: 9.67ms, 100%: 13.1ms } }
          - sleep: [380us, transport]
          - call: auth.Get
          - sleep: [380us, transport]
          - call: work.Get
  auth:
    language: go # assumed; the traces name no language
    methods:
      # Get: 400 calls in 400 traces
      Get:
        steps:
          - cpu: { lognormal: { p50: 7.86ms, p99: 15.2ms } }
  work:
    language: go # assumed; the traces name no language
    cores: 1 # fitted
    methods:
      # Get: 400 calls in 400 traces
      Get:
        steps:
          - sample: { self: { quantiles: { 0%: 9160, 10.3%: 13300, 50%: 19000, 75%: 22000, 95%: 31600, 99%: 38500, 100%: 45700 } } }
          - cpu: [1us, self, 0.728]
          - sleep: [1us, self, 0.272]
          - store: # 400 calls
              to: db
              command: get
              latency: { quantiles: { 0%: 4.72ms, 6%: 7.46ms, 25%: 9.32ms, 50%: 11.2ms, 71.9%: 13.3ms, 95%: 18.4ms, 99%: 21.7ms, 100%: 27.1ms } }
requests:
  get: { call: front.Get }
mixes:
  recorded:
    get: 100% # 400 traces
