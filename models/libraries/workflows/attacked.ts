/** Workflows whose effects can be counted afterwards, for whoever attacks them: what must hold is in attacked-checks.ts. */

import { MILLISECOND } from "../../../sim/units.ts";
import { sleep } from "../../boki/client/log-api.ts";
import type { FunctionSteps } from "../../functions/requests.ts";
import type { Body, Workflow } from "./api.ts";
import { type Id, TransactionAborted } from "./invocation.ts";

/** Of seven accounts, any two transactions that do not begin with the same have one in common: they meet there and nowhere else. */
export const ACCOUNTS = ["a", "b", "c", "d", "e", "f", "g"] as const;
export type Account = (typeof ACCOUNTS)[number];

/** What `Bank.Move` is told. It writes two accounts and reads another one. */
export interface Move {
  /** The account that it begins with, from 0; it follows which the others are. */
  readonly first: number;
  /** How long it thinks between reading an account and writing it. */
  readonly thinksMillis: number;
  /** It gives up when it has done everything. */
  readonly givesUp: boolean;
  /** Both accounts are written at the same time, and not one after the other. */
  readonly atOnce?: boolean;
}
const USUAL: Move = { first: 0, thinksMillis: 0, givesUp: false };

/** What an account has: the transactions that have written it. */
export type Entries = readonly Id[];

/** What `Bank.Move` returns: the accounts that it has written, and the one that it has read, as they were. Undefined: nothing has taken place. */
export type Moved =
  | { readonly written: readonly (readonly [Account, Entries])[]; readonly read: readonly [Account, Entries] }
  | undefined;

/** What `Account.Add` is told: where a transaction writes itself down, which account it reads besides, and whether it is to give up. */
interface Addition extends Pick<Move, "thinksMillis"> {
  readonly to: Account;
  readonly move: Id;
  readonly reads?: Account;
  readonly givesUp?: boolean;
}

function* entriesOf(flow: Workflow, account: Account): FunctionSteps<Entries> {
  return ((yield* flow.read("accounts", account)) as Entries | undefined) ?? [];
}

/** What a trip needs, each from a workflow of its own. */
export const PARTS = ["flight", "hotel", "car"] as const;

export const ATTACKED = {
  *"Shop.Buy"(flow) {
    const last = yield* flow.read("shop", "last");
    yield* flow.write("shop", "last", flow.id);
    yield* flow.change("shop", "all", { add: { bought: 1 } });
    const payment = yield* flow.call("Money.Pay", flow.id);
    yield* flow.callAsync("Mail.Send", flow.id);
    return [last, payment];
  },
  *"Money.Pay"(flow, order) {
    const before = yield* flow.read("shop", "last");
    yield* flow.change("payments", order as Id, { add: { times: 1 } });
    return [before, flow.id];
  },
  *"Mail.Send"(flow, order) {
    yield* flow.change("mails", order as Id, { add: { times: 1 } });
  },
  *"Trip.Book"(flow) {
    const parts = yield* flow.callAll(PARTS.map((part) => ["Trip.Part", `${part} of ${flow.id}`]));
    yield* flow.change("trips", flow.id, { add: { times: 1 } });
    return parts;
  },
  *"Trip.Part"(flow, part) {
    yield* flow.change("parts", part as string, { add: { times: 1 } });
    return part;
  },
  *"Bank.Move"(flow, input): FunctionSteps<Moved> {
    const { first, thinksMillis, givesUp, atOnce = false } = (input as Move | undefined) ?? USUAL;
    const [from, to, reads] = [0, 1, 3].map((next) => ACCOUNTS[(first + next) % ACCOUNTS.length]!);
    const additions: readonly Addition[] = [
      { to: from!, move: flow.id, thinksMillis },
      { to: to!, move: flow.id, thinksMillis, reads: reads!, givesUp },
    ];
    const moved = yield* flow.transaction(function* () {
      const added = atOnce ? [...(yield* flow.callAll(additions.map((each) => ["Account.Add", each])))] : [];
      if (!atOnce) for (const each of additions) added.push(yield* flow.call("Account.Add", each));
      const [one, other] = added as [Added, Added];
      return {
        written: [[from!, one.written] as const, [to!, other.written] as const],
        read: [reads!, other.read!] as const,
      };
    });
    if (moved !== undefined) yield* flow.change("moves", flow.id, { add: { times: 1 } });
    return moved;
  },
  *"Account.Add"(flow, input): FunctionSteps<Added> {
    const { to, move, thinksMillis, reads, givesUp = false } = input as Addition;
    // Whoever only reads an item locks it as well.
    const read = reads && (yield* entriesOf(flow, reads));
    const written = yield* entriesOf(flow, to);
    if (thinksMillis > 0) yield* sleep(thinksMillis * MILLISECOND);
    yield* flow.write("accounts", to, [...written, move]);
    if (givesUp) throw new TransactionAborted();
    return { written, read };
  },
} satisfies Readonly<Record<string, Body>>;

interface Added {
  readonly written: Entries;
  readonly read: Entries | undefined;
}
