# yaml-language-server: $schema=./scenario.schema.json
#
# An engine's host loses power for seven seconds while functions use the shared log. Its connections are not
# closed, so the gateway keeps sending it calls until it detects the failure.
#
# - by ZooKeeper: the gateway is notified when the engine's session expires.
# - by connections: the gateway notices only when the host is back.
# - as released: the calls on the failed engine never get a response, and they eventually occupy all client
#   connections. This variant fails the expectation on purpose, so the run exits with status 1.
name: lost-engine
summary: An engine's host loses power; the gateway finds out from ZooKeeper or from its connections
system: nightcore-boki
application: apps/ledger.yaml
duration: 12s
warmup: 500ms
cluster: { nodes: 4 }
workload:
  - name: clients
    arrival: { poisson: { rate: 500/s, connections: 1000 } }
faults:
  - { at: 1500ms, for: 7s, crash: engine-3 }
variants:
  - { name: by ZooKeeper }
  - { name: by connections, set: { nightcore.membership: connections } }
  - { name: as released, set: { profile: published } }
expect:
  - request.count > 3000
