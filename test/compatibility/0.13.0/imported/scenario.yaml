# yaml-language-server: $schema=../node_modules/bokisim/scenarios/scenario.schema.json
# Runs the application that was imported from 400 traces.
name: imported
# Services call each other directly. For cold starts, choose lambda, openfaas or nightcore and add `instances`.
system: rpc
application: app.yaml
# 1 adds the recorded time between caller and callee, and 0 leaves only the system's own overhead.
variables: { transport: 1 }
# The recorded times already include hyperthreading and CPU noise, so the model does not add them again.
cluster: { siblingSlowdown: 1, neighbourNoise: 0 }
network: { cpuJitter: 1 }
warmup: 1s
duration: 300s
replications: 1
workload:
  - name: users
    # Recorded at 7.66/s and 38.2/s.
    arrival: { poisson: { rate: 7.66/s } }
