# yaml-language-server: $schema=./scenario.schema.json
#
# The machine of an engine loses power for seven seconds while functions use the shared log. Nobody closes its connections: the gateway gives it
# calls until it knows better. As designed ZooKeeper tells it; by their connections alone it finds out when the engine is back. As released nobody is told what
# became of the calls that it had, and requests that wait for ever take up all connections of the clients: that variant fails the expectation, and the run ends with exit status 1.
name: lost-engine
summary: An engine loses power while functions use the log; ZooKeeper or broken connections reveal it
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
