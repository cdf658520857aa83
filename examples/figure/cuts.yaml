name: cuts
duration: 1s
cluster: { engines: 4 }
workload:
  - { name: writers, arrival: { paced: { clients: 10, interval: 5ms } }, mix: { append: 100% } }
variants:
  - { name: 600 us, set: { boki.localCut: 600us, boki.globalCut: 600us } }
  - { name: 300 us, set: { boki.localCut: 300us, boki.globalCut: 300us } }
  - { name: 100 us, set: { boki.localCut: 100us, boki.globalCut: 100us } }
