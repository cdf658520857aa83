import { check, explain, HistoryError, historyOf, type Model } from "bokisim/histories";

/** A counter: `add` of a number, `get` returns the sum. */
const counter: Model<number> = {
  name: "counter",
  operations: ["add", "get"],
  problem: ({ name, input }) =>
    name === "add" && typeof input !== "number"
      ? { field: "input", message: `is ${JSON.stringify(input)}; an add has the number that it adds` }
      : undefined,
  initial: () => 0,
  step(state, { name, input, output, outcome }) {
    if (name === "add") return state + (input as number);
    return outcome === "unknown" || output === state ? state : undefined;
  },
  isReadOnly: ({ name }) => name === "get",
  identify: (state) => state,
  expected: (state, { name }) => (name === "get" ? String(state) : "nothing"),
};

const seen = [
  { process: "a", operation: "add", input: 2, invokedNanos: 0, returnedNanos: 30 },
  { process: "b", operation: "add", input: 3, invokedNanos: 10, returnedNanos: 40 },
  { process: "c", operation: "get", output: 3, invokedNanos: 20, returnedNanos: 50 },
  { process: "c", operation: "get", output: 2, invokedNanos: 60, returnedNanos: 70 },
];

console.log(check(historyOf(seen.slice(0, 3), counter), counter).verdict);
console.log(check(historyOf(seen, counter), counter).verdict);

const { operation, states } = explain(historyOf(seen, counter), counter)!;
console.log(`operation ${operation.index} returned ${operation.output}, not ${states![0]!.expected}`);

try {
  historyOf([{ process: "a", operation: "add", input: "2", invokedNanos: 0 }], counter);
} catch (error) {
  if (error instanceof HistoryError) console.log(error.problems);
}
