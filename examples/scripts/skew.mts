import { checkTransactions } from "bokisim/histories";

const { verdict, anomalies, holds } = checkTransactions(
  [
    {
      process: "a",
      outcome: "ok",
      invoked: 0,
      returned: 20,
      operations: [
        ["r", "x", null],
        ["w", "y", 1],
      ],
    },
    {
      process: "b",
      outcome: "ok",
      invoked: 10,
      returned: 30,
      operations: [
        ["r", "y", null],
        ["w", "x", 1],
      ],
    },
  ],
  { consistencyModels: ["serializable"] },
);
console.log(verdict, anomalies[0]!.name, holds);
for (const line of anomalies[0]!.cases[0]!.proof) console.log(line);

// Prints:
// invalid G2-item [ 'strong-snapshot-isolation', 'update-serializable' ]
// T1 is before T2: T1 read x as null, which was there before T2 wrote 1.
// T2 is before T1: T2 read y as null, which was there before T1 wrote 1.
