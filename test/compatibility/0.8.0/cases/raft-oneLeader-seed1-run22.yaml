# oneLeader: a term has one leader.
#
# oneLeader, at 111.822 ms: nodes 1 and 2 both lead in term 3
#
# Found by `bokisim fuzz --system raft --seed 1 --mutation B1`, run 22: 0 faults, 43 operations, 1 client; made small: 0
# faults, 1 operation, 1 client.
# Replay it with `bokisim run` and the name of this file. Times are in nanoseconds, from the moment the deployment is
# up.

format: bokisim-case-2
case:
  system: raft
  seed: 204397393
  mutation: votesAgain
  settings: { heartbeat: 4000000, electionTimeout: 10000000 }
  network: { latency: { kind: lognormal, median: 1315000, sigma: 1.5 } }
  requests: [ { client: 1, atNanos: 90815000, operation: tail } ]
expected: { version: 0.8.0, digest: b601f6227018bc73, failures: [ oneLeader ] }
