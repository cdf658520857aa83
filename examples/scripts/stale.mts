import { check, explain, historyOf, MODELS } from "bokisim/histories";

const history = historyOf(
  [
    { process: "a", operation: "write", input: 1, invokedNanos: 0, returnedNanos: 10 },
    { process: "a", operation: "write", input: 2, invokedNanos: 20, returnedNanos: 30 },
    { process: "b", operation: "read", output: 1, invokedNanos: 40, returnedNanos: 50 },
  ],
  MODELS.register,
);
console.log(check(history, MODELS.register).verdict);

const { operation, states } = explain(history, MODELS.register)!;
console.log(
  `${operation.name} of ${operation.process} returned ${operation.output}, not ${states![0]!.expected}`,
);

// Prints:
// violated
// read of b returned 1, not 2
