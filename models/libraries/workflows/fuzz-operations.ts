/** The requests that fuzz clients send. Each one starts a method of `FUZZ_WORKFLOWS`. */

import { generateProgram } from "./fuzz-programs.ts";
import { ACCOUNTS, type Move, SAGA_ROUTES, type Saga } from "./fuzz-workflows.ts";

export interface WorkflowOperation {
  readonly description: string;
  /** A key of `FUZZ_WORKFLOWS`. */
  readonly method: string;
  /** Generates the input, which is plain JSON. `choose(n)` returns an integer from 0 to n - 1. */
  input?(choose: (n: number) => number): unknown;
}

/** Long think times make slow transactions overlap with faster ones. */
const THINKS_MILLIS = [0, 0, 1, 10, 100] as const;

export const WORKFLOW_OPERATIONS: Readonly<Record<string, WorkflowOperation>> = {
  buy: {
    description: "Make a purchase: a synchronous payment and an asynchronous mail.",
    method: "Shop.Buy",
  },
  move: {
    description: "Write two accounts and read a third, in a transaction that spans three functions.",
    method: "Bank.Move",
    input: (choose): Move => ({
      first: choose(ACCOUNTS.length),
      thinksMillis: THINKS_MILLIS[choose(THINKS_MILLIS.length)]!,
      givesUp: choose(6) === 0,
    }),
  },
  moveAtOnce: {
    description: "Like `move`, but call the two writing functions concurrently.",
    method: "Bank.Move",
    input: (choose): Move => ({
      first: choose(ACCOUNTS.length),
      thinksMillis: 0,
      givesUp: choose(6) === 0,
      atOnce: true,
    }),
  },
  moveCatching: {
    description: "Like `move`, but catch and ignore every error of the calls.",
    method: "Bank.Move",
    input: (choose): Move => ({
      first: choose(ACCOUNTS.length),
      thinksMillis: THINKS_MILLIS[choose(THINKS_MILLIS.length)]!,
      givesUp: choose(6) === 0,
      catches: true,
    }),
  },
  saga: {
    description: "Call a workflow that writes twice, and pay a refund if the call fails.",
    method: "Saga.Run",
    input: (choose): Saga => ({
      route: SAGA_ROUTES[choose(SAGA_ROUTES.length)]!,
      declines: choose(3) === 0,
    }),
  },
  book: {
    description: "Book a trip: three concurrent calls, then a final write.",
    method: "Trip.Book",
  },
  program: {
    description: "Run a generated program of reads, scans, writes, transactions and calls on a few items.",
    method: "Program.Run",
    input: (choose) => generateProgram(choose, "mixed"),
  },
  plainProgram: {
    description: "Like `program`, but without transactions and calls.",
    method: "Program.Run",
    input: (choose) => generateProgram(choose, "plain"),
  },
  transactionProgram: {
    description: "Like `program`, but with every operation in a transaction.",
    method: "Program.Run",
    input: (choose) => generateProgram(choose, "transactions"),
  },
};
