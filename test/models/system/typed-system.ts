/** Compile-time tests of `defineSystem`, which `npm run typecheck` runs. */

import type { Address, Machine } from "bokisim/kernel";
import {
  always,
  type Checks,
  defineStateMachine,
  defineSystem,
  eventually,
  history,
  type Operation,
  ok,
  type System,
  type WatchedRun,
} from "bokisim/system";

const node: Machine<undefined, { term: number }, { kind: "ping" }> = {
  start: () => ({ term: 0 }),
  receive() {},
  timeout() {},
};

interface Elected {
  readonly kind: "elected";
  readonly term: number;
}

const helper = (run: WatchedRun<unknown, unknown>): void => run.reportViolation("any", "");

export const typed: System = defineSystem({
  name: "typed",
  summary: "",
  settings: {},
  build: ({ add }) => ({ first: add("node", { machine: node, config: undefined }) }),
  operations: {
    write: {
      input: ({ id }) => ({ value: id }),
      // biome-ignore lint/correctness/useYield: only the types matter.
      *run({ input, topology }) {
        // @ts-expect-error: the input has no such field.
        input.key;
        return ok(input.value + topology.first);
      },
    } satisfies Operation<{ first: Address }, { value: number }>,
  },
  invariants: {
    positive: always("", { node }, ({ node }) => node.every(({ state }) => state.term >= 0)),
    // @ts-expect-error: the state has no such field.
    elected: eventually("", { node }, ({ node }) => node.some(({ state }) => state.leader)),
    short: history("", (events, nameOf) => events.length < 9 || nameOf(events[0]!.process)),
    observed: "",
  },
  check: (run): Checks<Elected> => ({
    observe(at, { term }) {
      helper(run);
      if (term > run.processesOf({ node }).node[0]!.state.term)
        run.reportViolation("observed", run.nameOf(at + run.topology.first));
      run.reportViolation(String(term), "a computed name");
      // @ts-expect-error: the name is misspelt.
      run.reportViolation("obsreved", "");
    },
  }),
  mutations: {
    right: { description: "", breaks: ["positive", "stuck"] },
  },
});

defineSystem({
  name: "misspelt",
  summary: "",
  settings: {},
  build: () => ({}),
  operations: {},
  invariants: { positive: "" },
  // @ts-expect-error: the name is misspelt.
  mutations: { wrong: { description: "", breaks: ["postive"] } },
});

// The rest was valid before names were typed, and must stay valid.
const mutations = { untyped: { description: "", breaks: ["old"] } };
const plain = defineSystem({
  name: "plain",
  summary: "",
  settings: {},
  build: () => ({}),
  operations: {},
  invariants: { old: "" },
  check: ({ reportViolation }) => ({ observe: (_, seen) => reportViolation("old", String(seen.anything)) }),
  mutations,
});
export const description: string | undefined = plain.invariants?.[String(1)];

const counter = defineStateMachine({ name: "counter", summary: "", initial: () => ({}), commands: {} });
export const extended: object[] = [
  defineSystem({
    ...counter,
    invariants: { ...counter.invariants, extra: "" },
    check(run) {
      run.reportViolation("inherited", "");
      return counter.check!(run);
    },
  }),
  defineSystem({
    ...plain,
    invariants: { ...plain.invariants, extra: "" },
    mutations: { inherited: { description: "", breaks: ["old"] } },
  }),
];

export const presented: System[] = [
  defineSystem({ ...plain, presentation: { columns: [["client"]], leaders: ["leader"], sliders: [] } }),
  // @ts-expect-error: each column is a list.
  defineSystem({ ...plain, presentation: { columns: ["client"] } }),
];

export const account: object = defineStateMachine({
  name: "account",
  summary: "",
  initial: () => ({ balance: 0 }),
  commands: {},
  invariants: {
    covered: ({ balance }) => balance >= 0,
    bounded: { description: "the balance is small", holds: ({ balance }) => balance < 10 || `${balance}` },
    // @ts-expect-error: the state has no such field.
    misspelt: ({ balanse }) => balanse >= 0,
  },
});
