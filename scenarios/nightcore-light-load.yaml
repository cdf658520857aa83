# yaml-language-server: $schema=./scenario.schema.json
#
# SocialNetwork at 100 requests/s on RPC servers and on AWS Lambda, as on slide 3 of the Nightcore talk.
#
# The slide gives only the load. Our guesses: the mixed workload, and the machines of nightcore-against-rpc.
name: nightcore-light-load
summary: SocialNetwork at a light load on RPC servers and Lambda, beside the Nightcore talk
system: nightcore
application: apps/socialnetwork.yaml
duration: 60s
warmup: 10s
cluster:
  nodes: 1
  coresPerNode: 8
  gatewayCores: 8
  serviceCores: 8
  webServers: 4
  gatewayConnections: 96
variables:
  text: 64
  shortPosts: 1
  timelineCached: 1000
  posts: 137
  userFound: 923
  userStale: 77
  userMiss: 383
  homeFound: 918
  homeMiss: 499
measuredFile: ../data/talks/nightcore-light-load.csv
workload:
  - name: wrk2
    arrival: { timetable: { rate: 100/s, connections: 64, threads: 4 } }
    mix: mixed
variants:
  - name: RPC servers
    set: { system: rpc }
  - name: Lambda
    set: { system: lambda }
