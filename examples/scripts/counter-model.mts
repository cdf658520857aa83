import { check, historyOf, type Model } from "bokisim/histories";

/** A counter: `add` of a number, `get` returns the sum. */
const counter: Model<number> = {
  name: "counter",
  operations: ["add", "get"],
  initial: () => 0,
  step(state, { name, input, output, outcome }) {
    if (name === "add") return state + (input as number);
    return outcome === "unknown" || output === state ? state : undefined;
  },
  identify: (state) => state,
};

const seen = [
  { process: "a", operation: "add", input: 2, invokedNanos: 0, returnedNanos: 30 },
  { process: "b", operation: "add", input: 3, invokedNanos: 10, returnedNanos: 40 },
  { process: "c", operation: "get", output: 3, invokedNanos: 20, returnedNanos: 50 },
  { process: "c", operation: "get", output: 2, invokedNanos: 60, returnedNanos: 70 },
];

console.log(check(historyOf(seen.slice(0, 3), counter), counter).verdict);
console.log(check(historyOf(seen, counter), counter).verdict);

// Prints:
// linearizable
// violated
