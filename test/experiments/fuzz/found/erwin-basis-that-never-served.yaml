# A view that never served disqualified the only replica that still had its state.


format: bokisim-case-2
case:
  system: erwin
  seed: 763589535
  settings:
    {
      replicas: 2,
      spares: 0,
      shards: 3,
      resendEvery: 5000000,
      requestTimeout: 10000000,
      probeEvery: 5000000,
      detection: 50000000
    }
  network: { latency: { kind: exponential, mean: 500000, floor: 125000 } }
  requests:
    [
      { client: 1, atNanos: 18427189, operation: trim },
      { client: 1, atNanos: 42703331, operation: append },
      { client: 1, atNanos: 88228057, operation: trim },
      { client: 3, atNanos: 107904752, operation: trim },
      { client: 3, atNanos: 114143534, operation: trim },
      { client: 3, atNanos: 164571959, operation: trim },
      { client: 2, atNanos: 182260779, operation: trim },
      { client: 2, atNanos: 186033142, operation: trim },
      { client: 2, atNanos: 217846668, operation: trim },
      { client: 2, atNanos: 284210862, operation: trim },
      { client: 3, atNanos: 288078330, operation: trim },
      { client: 1, atNanos: 292103225, operation: trim },
      { client: 2, atNanos: 306260733, operation: latest },
      { client: 3, atNanos: 366172182, operation: trim },
      { client: 1, atNanos: 425786484, operation: trim },
      { client: 2, atNanos: 435862632, operation: trim },
      { client: 1, atNanos: 471808315, operation: trim },
      { client: 2, atNanos: 496748466, operation: latest },
      { client: 2, atNanos: 528288959, operation: trim },
      { client: 2, atNanos: 552935827, operation: trim },
      { client: 1, atNanos: 571134764, operation: append },
      { client: 3, atNanos: 593262071, operation: trim },
      { client: 3, atNanos: 603209691, operation: trim },
      { client: 1, atNanos: 749620379, operation: trim },
      { client: 2, atNanos: 771468061, operation: latest },
      { client: 3, atNanos: 715875312, operation: trim },
      { client: 1, atNanos: 743977865, operation: trim },
      { client: 2, atNanos: 763937600, operation: trim },
      { client: 2, atNanos: 806045396, operation: trim },
      { client: 1, atNanos: 837779998, operation: append },
      { client: 3, atNanos: 868822842, operation: trim },
      { client: 2, atNanos: 871106569, operation: trim },
      { client: 1, atNanos: 806046396, operation: append },
      { client: 2, atNanos: 887792098, operation: trim },
      { client: 2, atNanos: 920701383, operation: trim },
      { client: 3, atNanos: 932896155, operation: trim },
      { client: 2, atNanos: 939205806, operation: trim },
      { client: 2, atNanos: 943224641, operation: trim },
      { client: 3, atNanos: 1178495952, operation: trim },
      { client: 2, atNanos: 1166569525, operation: trim },
      { client: 1, atNanos: 1181379115, operation: trim },
      { client: 1, atNanos: 1189557961, operation: trim },
      { client: 2, atNanos: 1191411071, operation: trim },
      { client: 3, atNanos: 1194592361, operation: trim },
      { client: 1, atNanos: 1202501447, operation: trim },
      { client: 2, atNanos: 1227775917, operation: trim },
      { client: 3, atNanos: 1252693738, operation: trim },
      { client: 3, atNanos: 1276882092, operation: trim },
      { client: 1, atNanos: 1396384287, operation: trim },
      { client: 3, atNanos: 1452109104, operation: trim },
      { client: 3, atNanos: 1457235470, operation: trim },
      { client: 2, atNanos: 1476218602, operation: trim },
      { client: 2, atNanos: 1497547149, operation: trim },
      { client: 3, atNanos: 1528077010, operation: trim },
      { client: 2, atNanos: 1531870577, operation: trim },
      { client: 2, atNanos: 1567432580, operation: trim },
      { client: 1, atNanos: 1585454857, operation: append },
      { client: 1, atNanos: 1633291470, operation: trim },
      { client: 1, atNanos: 1686258665, operation: trim },
      { client: 3, atNanos: 1745890006, operation: trim },
      { client: 2, atNanos: 1747534855, operation: trim },
      { client: 2, atNanos: 1750255930, operation: trim },
      { client: 3, atNanos: 1769071486, operation: trim },
      { client: 2, atNanos: 1790662873, operation: trim },
      { client: 2, atNanos: 1801436437, operation: trim },
      { client: 2, atNanos: 1805637721, operation: trim },
      { client: 2, atNanos: 1895669711, operation: trim },
      { client: 1, atNanos: 1906716638, operation: trim },
      { client: 2, atNanos: 1908068996, operation: trim },
      { client: 3, atNanos: 1914906794, operation: trim },
      { client: 2, atNanos: 1915080918, operation: trim },
      { client: 2, atNanos: 1814812220, operation: trim },
      { client: 1, atNanos: 1854184366, operation: trim },
      { client: 3, atNanos: 1898267522, operation: trim },
      { client: 1, atNanos: 1924243977, operation: append },
      { client: 3, atNanos: 1924599363, operation: trim },
      { client: 2, atNanos: 2017699119, operation: trim },
      { client: 1, atNanos: 2049375297, operation: trim },
      { client: 2, atNanos: 2053540574, operation: trim },
      { client: 2, atNanos: 2101482143, operation: trim },
      { client: 2, atNanos: 2117355824, operation: trim },
      { client: 2, atNanos: 2127114203, operation: trim },
      { client: 2, atNanos: 2135019484, operation: trim },
      { client: 2, atNanos: 2135842194, operation: trim },
      { client: 2, atNanos: 2139385369, operation: trim },
      { client: 2, atNanos: 2146411368, operation: trim },
      { client: 1, atNanos: 1932290338, operation: trim },
      { client: 2, atNanos: 1992924923, operation: trim },
      { client: 2, atNanos: 2020499394, operation: latest },
      { client: 2, atNanos: 2029070692, operation: trim },
      { client: 2, atNanos: 2030956203, operation: trim },
      { client: 2, atNanos: 2039595345, operation: trim },
      { client: 3, atNanos: 2061500394, operation: trim },
      { client: 3, atNanos: 2078096473, operation: trim },
      { client: 3, atNanos: 2108400511, operation: trim },
      { client: 1, atNanos: 2120217367, operation: trim },
      { client: 2, atNanos: 2141674016, operation: latest },
      { client: 1, atNanos: 2173595095, operation: trim },
      { client: 3, atNanos: 2180769127, operation: trim },
      { client: 2, atNanos: 2182675016, operation: trim },
      { client: 2, atNanos: 2257780517, operation: trim },
      { client: 2, atNanos: 2331044024, operation: trim },
      { client: 3, atNanos: 2349281460, operation: trim },
      { client: 2, atNanos: 2355851369, operation: trim },
      { client: 2, atNanos: 2382989193, operation: trim },
      { client: 1, atNanos: 2390133448, operation: trim }
    ]
  faults:
    timed:
      - number: 4
        atNanos: 114142536
        forNanos: 77849000
        fault:
          kind: crash
          of: { names: [ replica-1 ] }
          wholeHost: true
      - number: 14
        atNanos: 522074652
        forNanos: 644493872
        fault:
          kind: link
          of: { names: [ replica-2 ] }
          to:
            {
              names:
                [
                  storage-1,
                  storage-2,
                  storage-3,
                  storage-4,
                  storage-5,
                  storage-6,
                  storage-8,
                  storage-9,
                  replica-1,
                  auxiliary-1,
                  controller-1
                ]
            }
          bothWays: true
          rule: { extraLatency: { kind: constant, value: 265453000 } }
      - number: 28
        atNanos: 1166568527
        forNanos: 103891000
        fault:
          kind: crash
          of: { names: [ replica-1 ] }
          wholeHost: true
      - number: 30
        atNanos: 1396383288
        forNanos: 289677000
        fault:
          kind: pause
          of: { names: [ auxiliary-1 ] }
      - number: 31
        atNanos: 1686681015
        forNanos: 161047
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ replica-2 ] }
          from:
            {
              names:
                [
                  storage-1,
                  storage-2,
                  storage-3,
                  storage-4,
                  storage-5,
                  storage-6,
                  storage-7,
                  storage-8,
                  storage-9,
                  replica-1,
                  auxiliary-1,
                  controller-1
                ]
            }
      - number: 32
        atNanos: 1686681017
        forNanos: 114618000
        fault:
          kind: pause
          of: { names: [ replica-2 ] }
      - number: 35
        atNanos: 1814811221
        forNanos: 81842000
        fault:
          kind: link
          of: { names: [ replica-2 ] }
          to: { names: [ storage-1, storage-2, storage-3, storage-5, storage-6, replica-1, auxiliary-1, controller-1 ] }
          bothWays: true
          rule: { extraLatency: { kind: constant, value: 81842000 } }
      - number: 42
        atNanos: 1924599362
        forNanos: 255718037
        fault:
          kind: pause
          of: { names: [ auxiliary-1 ] }
      - number: 45
        atNanos: 1932289339
        forNanos: 272960000
        fault:
          kind: crash
          of: { names: [ replica-1 ] }
          wholeHost: true
      - number: 54
        atNanos: 2182674018
        forNanos: 111295000
        fault:
          kind: pause
          of: { names: [ client-2 ] }
  healNanos: 2390464182
