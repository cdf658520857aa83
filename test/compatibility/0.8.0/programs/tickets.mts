import { type AnomalyCase, type Checker, historyOf, judge, type Operation } from "bokisim/histories";

const tickets: Checker = {
  name: "tickets",
  summary: "`draw` returns numbers that rise for each client",
  recognises: ({ names }) => names.has("draw"),
  check({ operations }) {
    const last = new Map<string | number, Operation>();
    const cases: AnomalyCase[] = [];
    for (const operation of operations.filter(({ outcome }) => outcome === "ok")) {
      const before = last.get(operation.process);
      if (before !== undefined && Number(operation.output) <= Number(before.output)) {
        cases.push({ message: `${operation.output} came after ${before.output}.`, operations: [before, operation] });
      }
      last.set(operation.process, operation);
    }
    if (cases.length === 0) return { verdict: "valid", anomalies: [] };
    return { verdict: "invalid", anomalies: [{ name: "fell", count: cases.length, cases }] };
  },
};

const history = historyOf([
  { process: "ann", operation: "draw", output: 7, invokedNanos: 0, returnedNanos: 10 },
  { process: "bob", operation: "draw", output: 5, invokedNanos: 20, returnedNanos: 30 },
  { process: "ann", operation: "draw", output: 6, invokedNanos: 40, returnedNanos: 50 },
]);
const { verdict, anomalies } = judge(history, tickets);
console.log(verdict, anomalies[0]!.name, anomalies[0]!.cases[0]!.message);
