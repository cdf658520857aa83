/** Test workflows for fuzzing. Their effects can be counted afterwards, which effect-checks.ts does. */

import { MILLISECOND } from "../../../sim/units.ts";
import { RequestError, sleep } from "../../boki/client/log-api.ts";
import type { FunctionSteps } from "../../functions/requests.ts";
import type { Body, Workflow } from "./api.ts";
import { PROGRAM_WORKFLOWS } from "./fuzz-programs.ts";
import { type Id, TransactionAborted } from "./invocation.ts";

/**
 * A transaction uses the accounts at offsets 0, 1 and 3. With seven accounts, two transactions with different
 * first accounts share exactly one.
 */
export const ACCOUNTS = ["a", "b", "c", "d", "e", "f", "g"] as const;
export type Account = (typeof ACCOUNTS)[number];

/** The input of `Bank.Move`, which writes two accounts and reads a third. */
export interface Move {
  /** The index of the first account, which determines the other two. */
  readonly first: number;
  /** The delay between reading an account and writing it. */
  readonly thinksMillis: number;
  /** Abort the transaction after its last write. */
  readonly givesUp: boolean;
  /** Write the two accounts concurrently instead of sequentially. */
  readonly atOnce?: boolean;
  /** Catch and ignore every error of the calls, including an abort. */
  readonly catches?: boolean;
}
const USUAL: Move = { first: 0, thinksMillis: 0, givesUp: false };

/** An account's value: the IDs of the transactions that have written it, in order. */
export type Entries = readonly Id[];

/**
 * The output of `Bank.Move`: the previous values of the accounts that it wrote, and the value of the one that
 * it read. Undefined if it aborted.
 */
export type Moved =
  | { readonly written: readonly (readonly [Account, Entries])[]; readonly read: readonly [Account, Entries] }
  | undefined;

/**
 * The input of `Account.Add`, which appends the ID `move` to the account `to`. It may also read another
 * account, and abort.
 */
interface Addition extends Pick<Move, "thinksMillis"> {
  readonly to: Account;
  readonly move: Id;
  readonly reads?: Account;
  readonly givesUp?: boolean;
}

function* entriesOf(flow: Workflow, account: Account): FunctionSteps<Entries> {
  return ((yield* flow.read("accounts", account)) as Entries | undefined) ?? [];
}

/** The parts of a trip. A separate workflow books each one. */
export const PARTS = ["flight", "hotel", "car"] as const;

/** The ways in which a saga reaches `Room.Hold`. `relay` goes through another workflow. */
export const SAGA_ROUTES = ["call", "callAll", "relay", "transaction"] as const;

/** The input of `Saga.Run`, which pays a refund if its callee fails. */
export interface Saga {
  readonly route: (typeof SAGA_ROUTES)[number];
  /** The callee throws its own error between its two writes. */
  readonly declines: boolean;
}

/** The input of `Room.Hold`. */
interface Hold extends Pick<Saga, "declines"> {
  readonly saga: Id;
}

function* hold(flow: Workflow, route: Saga["route"], input: Hold): FunctionSteps<unknown> {
  switch (route) {
    case "call":
      return yield* flow.call("Room.Hold", input);
    case "callAll":
      return yield* flow.callAll([["Room.Hold", input]]);
    case "relay":
      return yield* flow.call("Room.Relay", input);
    case "transaction":
      return yield* flow.transaction(() => flow.call("Room.Hold", input));
  }
}

/** Returns an empty result in place of any error. */
function* ignoringErrors(steps: FunctionSteps<unknown>): FunctionSteps<unknown> {
  try {
    return yield* steps;
  } catch {
    return { written: [], read: [] } satisfies Added;
  }
}

export const FUZZ_WORKFLOWS = {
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
  *"Saga.Run"(flow, input) {
    const { route, declines } = input as Saga;
    yield* flow.write("sagas", flow.id, input);
    try {
      yield* hold(flow, route, { saga: flow.id, declines });
      return "held";
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      yield* flow.change("refunds", flow.id, { add: { times: 1 } });
      return "refunded";
    }
  },
  "Room.Relay": (flow, input) => flow.call("Room.Hold", input),
  *"Room.Hold"(flow, input) {
    const { saga, declines } = input as Hold;
    yield* flow.change("rooms", saga, { add: { times: 1 } });
    if (declines) throw new RequestError("declined");
    yield* flow.change("bills", saga, { add: { times: 1 } });
  },
  *"Bank.Move"(flow, input): FunctionSteps<Moved> {
    const { first, thinksMillis, givesUp, atOnce = false, catches } = (input as Move | undefined) ?? USUAL;
    const [from, to, reads] = [0, 1, 3].map((next) => ACCOUNTS[(first + next) % ACCOUNTS.length]!);
    const additions: readonly Addition[] = [
      { to: from!, move: flow.id, thinksMillis },
      { to: to!, move: flow.id, thinksMillis, reads: reads!, givesUp },
    ];
    const moved = yield* flow.transaction(function* () {
      const added = atOnce ? [...(yield* flow.callAll(additions.map((each) => ["Account.Add", each])))] : [];
      for (const each of atOnce ? [] : additions) {
        const steps = flow.call("Account.Add", each);
        added.push(yield* catches === true ? ignoringErrors(steps) : steps);
      }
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
    // A read takes the item's lock too.
    const read = reads && (yield* entriesOf(flow, reads));
    const written = yield* entriesOf(flow, to);
    if (thinksMillis > 0) yield* sleep(thinksMillis * MILLISECOND);
    yield* flow.write("accounts", to, [...written, move]);
    if (givesUp) throw new TransactionAborted();
    return { written, read };
  },
  ...PROGRAM_WORKFLOWS,
} satisfies Readonly<Record<string, Body>>;

interface Added {
  readonly written: Entries;
  readonly read: Entries | undefined;
}
