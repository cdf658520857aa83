# yaml-language-server: $schema=./scenario.schema.json
#
# The overhead of a call: one client calls a warm function that does nothing. Nightcore is called from outside
# and from another function, and is compared with OpenFaaS, Lambda and RPC servers.
#
# These are calibration points, so their agreement is a fit and not a prediction. Nightcore's network delay,
# wake-up latency and ingress delay were fitted to them, and so was one delay each of OpenFaaS and Lambda.
#
# An internal call is measured as the time of `Caller`'s handler, which does nothing else.
name: noop
summary: The latency of a warm no-op call on Nightcore, OpenFaaS, Lambda and RPC servers
system: nightcore
application: apps/noop.yaml
duration: 60s
warmup: 1s
workload:
  - name: caller
    arrival: { closedLoop: { clients: 1, think: 1ms } }
    mix: external
variants:
  - name: Nightcore, external
    set: { measured: { request.p50: 285us, request.p99: 536us, request.p999: 855us } }
  - name: Nightcore, internal
    set:
      workload.caller.mix: internal
      measured: { handler Caller.p50: 39us, handler Caller.p99: 107us, handler Caller.p999: 154us }
  - name: OpenFaaS
    set: { system: openfaas, measured: { request.p50: 1.09ms, request.p99: 3.66ms, request.p999: 5.54ms } }
  - name: Lambda
    set: { system: lambda, measured: { request.p50: 10.4ms, request.p99: 25.8ms, request.p999: 59.9ms } }
  - name: RPC servers
    set: { system: rpc }
