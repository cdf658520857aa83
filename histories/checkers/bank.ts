/**
 * Jepsen's `bank` checker. `transfer` moves money between accounts, and `read` returns all balances.
 * Transfers conserve money, so every read must have the same total. A different total shows a partially
 * applied transfer.
 */

import { canonical } from "../canonical.ts";
import type { AnomalyCase, Checker } from "../checker.ts";
import type { Operation } from "../history.ts";
import { hasOnly, isMap, returnedBy } from "../sample.ts";
import { anomaly, CASES_MAX, withConcurrentUpdates } from "./anomalies.ts";
import { unusableReads } from "./reads.ts";

/** In order of precedence: a read is reported under the first kind that applies. */
const KINDS = ["unexpected-key", "nil-balance", "wrong-total", "negative-value"] as const;
type Kind = (typeof KINDS)[number];

interface Expected {
  readonly accounts: ReadonlySet<string>;
  readonly total: number;
  readonly mayBeNegative: boolean;
}

const OPERATIONS = ["transfer", "read"];

export const bank: Checker = {
  name: "bank",
  summary: "accounts with transfers between them; every read has the same total",
  operations: OPERATIONS,
  recognises: (sample) =>
    hasOnly(sample, OPERATIONS) && (sample.names.has("transfer") || isMap(returnedBy(sample, "read"))),
  options: [
    {
      name: "accounts",
      value: "names",
      about: "accounts, separated by commas",
      parse: (text) => text.split(","),
    },
    { name: "totalAmount", value: "number", about: "expected sum of all balances", parse: parseAmount },
    { name: "negativeBalances", about: "allow negative balances" },
  ],

  check({ operations }, { accounts, totalAmount, negativeBalances = false }) {
    const reads = operations.filter(
      ({ name, outcome, output }) =>
        name === "read" && outcome === "ok" && typeof output === "object" && output !== null,
    );
    const [first] = reads;
    if (first === undefined) {
      return { verdict: "unknown", anomalies: [], notes: ["No read returned balances."] };
    }
    const expected: Expected = {
      accounts: new Set((accounts as readonly string[] | undefined) ?? Object.keys(first.output as object)),
      total: (totalAmount as number | undefined) ?? totalOf(first),
      mayBeNegative: negativeBalances === true,
    };
    const transfers = operations.filter(({ name, outcome }) => name === "transfer" && outcome !== "failed");
    const found = new Map<Kind, AnomalyCase[]>(KINDS.map((kind) => [kind, []]));
    for (const read of reads) {
      const wrong = problemOf(read, expected);
      if (wrong === undefined) continue;
      const cases = found.get(wrong.kind)!;
      const involved = cases.length < CASES_MAX ? withConcurrentUpdates(read, transfers) : [read];
      cases.push({ message: wrong.message, operations: involved });
    }
    const anomalies = KINDS.flatMap((kind) => anomaly(kind, found.get(kind)!));
    const isGuessed = accounts === undefined || totalAmount === undefined;
    return {
      verdict: anomalies.length > 0 ? "invalid" : "valid",
      anomalies,
      ignored: unusableReads(operations, reads),
      ...(isGuessed && {
        notes: [
          `The accounts and their total of ${expected.total} were taken from the first read. If that read is wrong, pass --accounts and --total-amount.`,
        ],
      }),
    };
  },
};

const balancesOf = ({ output }: Operation): [string, unknown][] => Object.entries(output as object);

const totalOf = (read: Operation): number =>
  balancesOf(read).reduce((sum, [, balance]) => sum + (typeof balance === "number" ? balance : 0), 0);

function problemOf(
  read: Operation,
  { accounts, total, mayBeNegative }: Expected,
): { readonly kind: Kind; readonly message: string } | undefined {
  const balances = balancesOf(read);
  const stranger = balances.find(([account]) => !accounts.has(account));
  if (stranger !== undefined) {
    return { kind: "unexpected-key", message: `A read returned the unknown account ${stranger[0]}.` };
  }
  const unknown = balances.find(([, balance]) => typeof balance !== "number");
  if (unknown !== undefined) {
    const message = `Account ${unknown[0]} has the balance ${canonical(unknown[1])}, which is not a number.`;
    return { kind: "nil-balance", message };
  }
  const sum = totalOf(read);
  if (sum !== total) {
    const message = `The balances of a read add up to ${sum} instead of ${total}.`;
    return { kind: "wrong-total", message };
  }
  const negative = balances.find(([, balance]) => (balance as number) < 0);
  if (negative === undefined || mayBeNegative) return undefined;
  return {
    kind: "negative-value",
    message: `Account ${negative[0]} has a negative balance of ${negative[1]}.`,
  };
}

function parseAmount(text: string): number {
  const amount = Number(text);
  if (text.trim() === "" || !Number.isFinite(amount)) throw new Error("Expected a number.");
  return amount;
}
