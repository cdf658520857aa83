# yaml-language-server: $schema=./scenario.schema.json
#
# The overhead of a call: one client calls a warm function that does nothing. Nightcore is called from outside
# and from another function, and is compared with OpenFaaS, Lambda and RPC servers.
#
# These are calibration points, so their agreement is a fit and not a prediction. Nightcore's network delay,
# wake-up latency and ingress delay were fitted to them, and so were the delays of OpenFaaS and Lambda.
#
# An internal call is measured as the time of `Caller`'s handler, which does nothing else.
name: noop
summary: The latency of a warm no-op call on Nightcore, OpenFaaS, Lambda and RPC servers
system: nightcore
application: apps/noop.yaml
duration: 60s
warmup: 1s
measuredFile: ../data/talks/noop.csv
workload:
  - name: caller
    arrival: { closedLoop: { clients: 1, think: 1ms } }
    mix: external
variants:
  - name: Nightcore, external
  - name: Nightcore, internal
    set: { workload.caller.mix: internal }
  - name: OpenFaaS
    set: { system: openfaas }
  - name: Lambda
    set: { system: lambda }
  - name: RPC servers
    set: { system: rpc }
