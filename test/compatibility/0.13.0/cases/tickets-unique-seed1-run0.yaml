# unique: no ticket is handed out twice.
#
# unique, at 3001.000 ms: tickets: 1, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23,
# 24, 25, 26, 27, 28
#
# Found by `bokisim fuzz --system tickets --seed 1 --load programs/tickets.mts`, run 0: 100 faults, 60 operations, 2
# clients; shrunk to 100 faults, 60 operations, 2 clients.
# Replay it by passing this file to `bokisim run`. Times are in nanoseconds since the deployment came up.

format: bokisim-case-2
case:
  system: tickets
  seed: 58691126
  costs: true
  network: { latency: { kind: constant, value: 983000 } }
  requests:
    [
      { client: 2, atNanos: 228696153, operation: take },
      { client: 1, atNanos: 233252145, operation: take },
      { client: 2, atNanos: 272073108, operation: take },
      { client: 1, atNanos: 272074108, operation: take },
      { client: 1, atNanos: 358014293, operation: take },
      { client: 2, atNanos: 358015293, operation: take },
      { client: 1, atNanos: 483970484, operation: take },
      { client: 2, atNanos: 483971484, operation: take },
      { client: 1, atNanos: 483972484, operation: take },
      { client: 2, atNanos: 590470635, operation: take },
      { client: 2, atNanos: 590471635, operation: take },
      { client: 2, atNanos: 657289346, operation: take },
      { client: 1, atNanos: 658273346, operation: take },
      { client: 2, atNanos: 742979416, operation: take },
      { client: 2, atNanos: 749367822, operation: take },
      { client: 1, atNanos: 843219173, operation: take },
      { client: 1, atNanos: 845528487, operation: take },
      { client: 2, atNanos: 846237426, operation: take },
      { client: 1, atNanos: 846238426, operation: take },
      { client: 2, atNanos: 900913911, operation: take },
      { client: 2, atNanos: 946012475, operation: take },
      { client: 2, atNanos: 1109433878, operation: take },
      { client: 1, atNanos: 1110620574, operation: take },
      { client: 2, atNanos: 1243768117, operation: take },
      { client: 2, atNanos: 1285899211, operation: take },
      { client: 2, atNanos: 1285900211, operation: take },
      { client: 1, atNanos: 1305724645, operation: take },
      { client: 1, atNanos: 1357662570, operation: take },
      { client: 2, atNanos: 1368495820, operation: take },
      { client: 2, atNanos: 1472537431, operation: take },
      { client: 1, atNanos: 1509735017, operation: take },
      { client: 2, atNanos: 1540630992, operation: take },
      { client: 1, atNanos: 1802712185, operation: take },
      { client: 2, atNanos: 1847415253, operation: take },
      { client: 2, atNanos: 1848399253, operation: take },
      { client: 2, atNanos: 1849383253, operation: take },
      { client: 2, atNanos: 2029625016, operation: take },
      { client: 1, atNanos: 2029626016, operation: take },
      { client: 2, atNanos: 2150853204, operation: take },
      { client: 2, atNanos: 2150854204, operation: take },
      { client: 2, atNanos: 2185181685, operation: take },
      { client: 1, atNanos: 2186165685, operation: take },
      { client: 2, atNanos: 2187149685, operation: take },
      { client: 2, atNanos: 2349320390, operation: take },
      { client: 2, atNanos: 2409595231, operation: take },
      { client: 2, atNanos: 2443472284, operation: take },
      { client: 2, atNanos: 2641754713, operation: take },
      { client: 2, atNanos: 2641755713, operation: take },
      { client: 1, atNanos: 2671307671, operation: take },
      { client: 1, atNanos: 2671308671, operation: take },
      { client: 1, atNanos: 2672319082, operation: take },
      { client: 2, atNanos: 2725298126, operation: take },
      { client: 2, atNanos: 2753314241, operation: take },
      { client: 2, atNanos: 2791951801, operation: take },
      { client: 2, atNanos: 2794027480, operation: take },
      { client: 2, atNanos: 2839357390, operation: take },
      { client: 2, atNanos: 2866404465, operation: take },
      { client: 1, atNanos: 2867388465, operation: take },
      { client: 2, atNanos: 2961971869, operation: take },
      { client: 2, atNanos: 2980560338, operation: take }
    ]
  faults:
    timed:
      - number: 0
        atNanos: 8780368
        fault:
          kind: reset
          of: { names: [ server-1 ] }
          and: { names: [ client-1, client-2 ] }
      - number: 1
        atNanos: 8780368
        forNanos: 108799000
        fault:
          kind: crash
          of: { names: [ server-1 ] }
          wholeHost: true
      - number: 2
        atNanos: 47446298
        fault:
          kind: reset
          of: { names: [ server-1 ] }
          and: { names: [ client-1, client-2 ] }
      - number: 3
        atNanos: 47446298
        forNanos: 596000
        fault:
          kind: crash
          of: { names: [ server-1 ] }
          wholeHost: true
      - number: 4
        atNanos: 88154186
        forNanos: 3664000
        fault:
          kind: crash
          of: { names: [ server-1 ] }
          wholeHost: true
      - number: 5
        atNanos: 95446690
        forNanos: 10209058
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-2 ] }
      - number: 6
        atNanos: 105655750
        forNanos: 26703451
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 7
        atNanos: 132359203
        forNanos: 106423000
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 8
        atNanos: 164435933
        fault:
          kind: reset
          of: { names: [ server-1 ] }
          and: { names: [ client-1, client-2 ] }
      - number: 9
        atNanos: 164435933
        forNanos: 23796000
        fault:
          kind: crash
          of: { names: [ server-1 ] }
          wholeHost: true
      - number: 10
        atNanos: 198941166
        forNanos: 124366000
        fault:
          kind: crash
          of: { names: [ server-1 ] }
          wholeHost: true
      - number: 11
        atNanos: 245924359
        forNanos: 26148748
        fault:
          kind: partition
          shape: oneWay
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 12
        atNanos: 263996403
        fault:
          kind: reset
          of: { names: [ server-1 ] }
          and: { names: [ client-1, client-2 ] }
      - number: 13
        atNanos: 263996403
        forNanos: 15638000
        fault:
          kind: crash
          of: { names: [ server-1 ] }
          wholeHost: true
      - number: 14
        atNanos: 272073109
        forNanos: 998
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ client-2 ] }
          from: { names: [ server-1 ] }
      - number: 15
        atNanos: 272074107
        forNanos: 40066913
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ client-1 ] }
          from: { names: [ server-1 ] }
      - number: 16
        atNanos: 312141022
        forNanos: 16684456
        fault:
          kind: partition
          shape: oneWay
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 17
        atNanos: 322648610
        forNanos: 52655000
        fault:
          kind: crash
          of: { names: [ server-1 ] }
          wholeHost: true
      - number: 18
        atNanos: 328825480
        forNanos: 28249398
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 19
        atNanos: 335355167
        fault:
          kind: reset
          of: { names: [ server-1 ] }
          and: { names: [ client-1, client-2 ] }
      - number: 20
        atNanos: 335355167
        forNanos: 108807000
        fault:
          kind: crash
          of: { names: [ server-1 ] }
          wholeHost: true
      - number: 21
        atNanos: 357074880
        forNanos: 939412
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 22
        atNanos: 358014294
        forNanos: 998
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ client-1 ] }
          from: { names: [ server-1 ] }
      - number: 23
        atNanos: 358015294
        forNanos: 39951201
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ client-2 ] }
          from: { names: [ server-1 ] }
      - number: 24
        atNanos: 397966497
        forNanos: 68105000
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2, client-1, client-2 ] }
      - number: 25
        atNanos: 424833056
        fault:
          kind: reset
          of: { names: [ server-1 ] }
          and: { names: [ client-2 ] }
      - number: 26
        atNanos: 424833056
        forNanos: 102579000
        fault:
          kind: crash
          of: { names: [ server-1 ] }
          wholeHost: true
      - number: 27
        atNanos: 466262838
        fault:
          kind: reset
          of: { names: [ server-1 ] }
          and: { names: [ client-1, client-2 ] }
      - number: 28
        atNanos: 466262838
        forNanos: 141751000
        fault:
          kind: crash
          of: { names: [ server-1 ] }
          wholeHost: true
      - number: 29
        atNanos: 479803419
        forNanos: 4167064
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-2 ] }
      - number: 30
        atNanos: 483970485
        forNanos: 998
        fault:
          kind: partition
          shape: oneWay
          of: { names: [ client-1 ] }
          from: { names: [ server-1 ] }
      - number: 31
        atNanos: 483971483
        forNanos: 54789802
        fault:
          kind: partition
          shape: oneWay
          of: { names: [ client-2 ] }
          from: { names: [ server-1 ] }
      - number: 32
        atNanos: 502110688
        fault:
          kind: reset
          of: { names: [ server-1 ] }
          and: { names: [ client-2 ] }
      - number: 33
        atNanos: 502110688
        forNanos: 131065000
        fault:
          kind: crash
          of: { names: [ server-1 ] }
          wholeHost: true
      - number: 34
        atNanos: 538761287
        forNanos: 44802242
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2, client-1, client-2 ] }
      - number: 35
        atNanos: 583563531
        forNanos: 6907103
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 36
        atNanos: 590470634
        forNanos: 28840576
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ client-2 ] }
          from: { names: [ server-1 ] }
      - number: 37
        atNanos: 619311212
        forNanos: 1215575
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 38
        atNanos: 620526789
        forNanos: 35543
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 39
        atNanos: 620562334
        forNanos: 36727011
        fault:
          kind: partition
          shape: oneWay
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 40
        atNanos: 657289347
        forNanos: 982998
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ client-2 ] }
          from: { names: [ server-1 ] }
      - number: 41
        atNanos: 658272347
        forNanos: 12006479
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2, client-1, client-2 ] }
      - number: 42
        atNanos: 670278828
        forNanos: 42591562
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 43
        atNanos: 712870392
        forNanos: 18137134
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-2 ] }
      - number: 44
        atNanos: 731007528
        forNanos: 11971887
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 45
        atNanos: 742979415
        forNanos: 572835
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ client-2 ] }
          from: { names: [ server-1 ] }
      - number: 46
        atNanos: 743552252
        forNanos: 5815569
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-2 ] }
      - number: 47
        atNanos: 749367823
        forNanos: 629329
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ client-2 ] }
          from: { names: [ server-1 ] }
      - number: 48
        atNanos: 749997154
        forNanos: 43991849
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 49
        atNanos: 793989005
        forNanos: 2996763
        fault:
          kind: partition
          shape: oneWay
          of: { names: [ server-1 ] }
          from: { names: [ client-1 ] }
      - number: 50
        atNanos: 796985770
        forNanos: 48542716
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 51
        atNanos: 799086949
        forNanos: 66090000
        fault:
          kind: crash
          of: { names: [ server-1 ] }
          wholeHost: true
      - number: 52
        atNanos: 837711558
        fault:
          kind: reset
          of: { names: [ server-1 ] }
          and: { names: [ client-1, client-2 ] }
      - number: 53
        atNanos: 837711558
        forNanos: 111417000
        fault:
          kind: crash
          of: { names: [ server-1 ] }
          wholeHost: true
      - number: 54
        atNanos: 845528486
        forNanos: 708939
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ client-1 ] }
          from: { names: [ server-1 ] }
      - number: 55
        atNanos: 846237427
        forNanos: 44244241
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ client-2 ] }
          from: { names: [ server-1 ] }
      - number: 56
        atNanos: 866153270
        fault:
          kind: reset
          of: { names: [ server-1 ] }
          and: { names: [ client-1 ] }
      - number: 57
        atNanos: 866153270
        forNanos: 102370000
        fault:
          kind: crash
          of: { names: [ server-1 ] }
          wholeHost: true
      - number: 58
        atNanos: 890481670
        forNanos: 28643778
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 59
        atNanos: 919125450
        forNanos: 26061611
        fault:
          kind: partition
          shape: oneWay
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 60
        atNanos: 945187063
        forNanos: 54689000
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 61
        atNanos: 990007306
        fault:
          kind: reset
          of: { names: [ server-1 ] }
          and: { names: [ client-1 ] }
      - number: 62
        atNanos: 990007306
        forNanos: 69105000
        fault:
          kind: crash
          of: { names: [ server-1 ] }
          wholeHost: true
      - number: 63
        atNanos: 1027417453
        forNanos: 19197491
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 64
        atNanos: 1046614946
        forNanos: 43364598
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 65
        atNanos: 1059403729
        fault:
          kind: reset
          of: { names: [ server-1 ] }
          and: { names: [ client-2 ] }
      - number: 66
        atNanos: 1059403729
        forNanos: 1755000
        fault:
          kind: crash
          of: { names: [ server-1 ] }
          wholeHost: true
      - number: 67
        atNanos: 1089979546
        forNanos: 19454331
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 68
        atNanos: 1109433879
        forNanos: 982998
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ client-2 ] }
          from: { names: [ server-1 ] }
      - number: 69
        atNanos: 1110416877
        forNanos: 22659298
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 70
        atNanos: 1133076177
        forNanos: 6462312
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-2 ] }
      - number: 71
        atNanos: 1139538491
        forNanos: 2054080
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 72
        atNanos: 1141592573
        forNanos: 49152324
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 73
        atNanos: 1190744899
        forNanos: 42368635
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 74
        atNanos: 1233113536
        forNanos: 10654580
        fault:
          kind: partition
          shape: oneWay
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2, client-1, client-2 ] }
      - number: 75
        atNanos: 1243768116
        forNanos: 14923594
        fault:
          kind: partition
          shape: oneWay
          of: { names: [ client-2 ] }
          from: { names: [ server-1 ] }
      - number: 76
        atNanos: 1258691712
        forNanos: 7213810
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 77
        atNanos: 1265905524
        forNanos: 19993686
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 78
        atNanos: 1285899210
        forNanos: 1000
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ client-2 ] }
          from: { names: [ server-1 ] }
      - number: 79
        atNanos: 1285900212
        forNanos: 71762357
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ client-2 ] }
          from: { names: [ server-1 ] }
      - number: 80
        atNanos: 1295954492
        fault:
          kind: reset
          of: { names: [ server-1 ] }
          and: { names: [ client-1, client-2 ] }
      - number: 81
        atNanos: 1295954492
        forNanos: 70350000
        fault:
          kind: crash
          of: { names: [ server-1 ] }
          wholeHost: true
      - number: 82
        atNanos: 1342395736
        fault:
          kind: reset
          of: { names: [ server-1 ] }
          and: { names: [ client-1, client-2 ] }
      - number: 83
        atNanos: 1342395736
        forNanos: 63427000
        fault:
          kind: crash
          of: { names: [ server-1 ] }
          wholeHost: true
      - number: 84
        atNanos: 1357662569
        forNanos: 4007097
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ client-1 ] }
          from: { names: [ server-1 ] }
      - number: 85
        atNanos: 1361669668
        forNanos: 42505941
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2, client-1, client-2 ] }
      - number: 86
        atNanos: 1377065046
        fault:
          kind: reset
          of: { names: [ server-1 ] }
          and: { names: [ client-2 ] }
      - number: 87
        atNanos: 1377065046
        forNanos: 61027000
        fault:
          kind: crash
          of: { names: [ server-1 ] }
          wholeHost: true
      - number: 88
        atNanos: 1404175611
        forNanos: 42145719
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 89
        atNanos: 1405373029
        fault:
          kind: reset
          of: { names: [ server-1 ] }
          and: { names: [ client-1, client-2 ] }
      - number: 90
        atNanos: 1405373029
        forNanos: 56942000
        fault:
          kind: crash
          of: { names: [ server-1 ] }
          wholeHost: true
      - number: 91
        atNanos: 1446321332
        forNanos: 26216098
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 92
        atNanos: 1472537432
        forNanos: 2519519
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ client-2 ] }
          from: { names: [ server-1 ] }
      - number: 93
        atNanos: 1475056953
        forNanos: 30870254
        fault:
          kind: partition
          shape: oneWay
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2 ] }
      - number: 94
        atNanos: 1505927209
        forNanos: 3807807
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-2 ] }
      - number: 95
        atNanos: 1509735016
        forNanos: 9687976
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ client-1 ] }
          from: { names: [ server-1 ] }
      - number: 96
        atNanos: 1519422994
        forNanos: 21207997
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ server-1 ] }
          from: { names: [ client-1, client-2, client-1, client-2 ] }
      - number: 97
        atNanos: 1540630993
        forNanos: 57073000
        fault:
          kind: partition
          shape: symmetric
          of: { names: [ client-2 ] }
          from: { names: [ server-1 ] }
      - number: 98
        atNanos: 1555527614
        fault:
          kind: reset
          of: { names: [ server-1 ] }
          and: { names: [ client-2 ] }
      - number: 99
        atNanos: 1555527614
        forNanos: 25099000
        fault:
          kind: crash
          of: { names: [ server-1 ] }
          wholeHost: true
  healNanos: 3000000000
expected: { version: 0.13.0, digest: dd6464e773811992, failures: [ unique ], program: 2f3292cdeafbaea1 }
