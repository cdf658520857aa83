name: runtimes
system: nightcore
application: apps/echo.yaml
duration: 200ms
warmup: 20ms
workload:
  - { name: callers, arrival: { closedLoop: { clients: 2, think: 1ms } } }
variants:
  - { name: Nightcore }
  - { name: OpenFaaS, set: { system: openfaas } }
  - { name: Lambda, set: { system: lambda } }
  - { name: RPC servers, set: { system: rpc } }
