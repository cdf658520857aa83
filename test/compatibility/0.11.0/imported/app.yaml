# yaml-language-server: $schema=../node_modules/bokisim/scenarios/application.schema.json
# Imported from 12 traces. Payload sizes and worker limits are not recorded, and keep their defaults.
#
# The first step of each method is its self time: its span's duration minus its calls. Traces do not show
# how much of that was waiting. It is assumed to be CPU time, which understates capacity.
# If a call's transport took less time than `system: rpc` charges, the difference is taken off the callee.
name: imported
summary: 3 services, imported from 12 traces
variables:
  # Calls took longer at the caller than at the callee. The steps `sleep: [..., transport]` hold that time,
  # less the 0.1 to 0.3 ms that `system: rpc` models. Set this to 0 if a platform replaces the transport.
  transport: 1
stores:
  postgresql: { kind: generic } # each step has its recorded latency
functions:
  api:
    language: go # assumed; the traces name no language
    methods:
      # write: 12 calls in 12 traces
      Write:
        steps:
          - cpu: { quantiles: { 0%: 2.29ms, 50%: 3.11ms, 90%: 3.89ms, 100%: 4.57ms } }
          - sleep: [280us, transport]
          - call: auth.Verify
          - sleep: [280us, transport]
          - call: notes.Put
  auth:
    language: go # assumed; the traces name no language
    methods:
      # verify: 12 calls in 12 traces
      Verify:
        steps:
          - cpu: { quantiles: { 0%: 1.32ms, 25%: 1.88ms, 50%: 1.95ms, 100%: 3.17ms } }
  notes:
    language: go # assumed; the traces name no language
    methods:
      # put: 12 calls in 12 traces
      Put:
        steps:
          - cpu: { quantiles: { 0%: 6.16ms, 50%: 11.9ms, 100%: 15.4ms } }
          - store: # 12 calls
              to: postgresql
              command: insert
              latency: { quantiles: { 0%: 4.3ms, 50%: 5.49ms, 100%: 6.97ms } }
requests:
  write: { call: api.Write }
mixes:
  recorded:
    write: 100% # 12 traces
