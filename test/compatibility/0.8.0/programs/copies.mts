import { check, historyOf, MODELS } from "bokisim/histories";
import { type Address, type Machine, MILLISECOND, type Nanos } from "bokisim/kernel";
import { answer, askAll, count, defineSystem, failed, ok, type Step, time, unknown } from "bokisim/system";

/** A value and which of all writes it is of: the turn, and who wrote where two took the same. */
interface Version {
  readonly turn: number;
  readonly writer: number;
  readonly value: number;
}

type Message =
  | { readonly kind: "get" }
  | { readonly kind: "put"; readonly version: Version }
  | { readonly kind: "got"; readonly version: Version }
  | { readonly kind: "stored" };

const isNewer = (a: Version, b: Version) => a.turn > b.turn || (a.turn === b.turn && a.writer > b.writer);

const copy: Machine<undefined, { version: Version }, Message> = {
  start: () => ({ version: { turn: 0, writer: 0, value: 0 } }),
  receive(state, from, message, out) {
    if (message.kind === "get") {
      out.send(from, answer(message, { kind: "got", version: state.version }));
    } else if (message.kind === "put") {
      if (isNewer(message.version, state.version)) state.version = message.version;
      out.send(from, answer(message, { kind: "stored" }));
    }
  },
  timeout() {},
};

interface Places {
  readonly copies: readonly Address[];
  readonly patience: Nanos;
}

/** Asks all copies and waits for more than half of them; undefined: there are not so many. */
function* askMost<Reply extends Message>({ copies, patience }: Places, message: Message): Step<Reply[] | undefined> {
  const most = Math.floor(copies.length / 2) + 1;
  const questions = copies.map((to) => ({ to, message }));
  const answers = (yield* askAll<Reply>(questions, patience, most)).filter((each) => each !== undefined);
  return answers.length >= most ? answers : undefined;
}

function* newest(places: Places): Step<Version | undefined> {
  const answers = yield* askMost<Message & { kind: "got" }>(places, { kind: "get" });
  return answers?.map(({ version }) => version).reduce((a, b) => (isNewer(a, b) ? a : b));
}

export default defineSystem({
  name: "register",
  summary: "A register that outlives its machines",
  settings: {
    copies: count(3, "Machines that have a copy.", { least: 1, most: 99, drawn: [1, 2, 3, 5] }),
    patience: time(50 * MILLISECOND, "A client waits for answers this long."),
  },
  build: ({ settings, add }): Places => ({
    copies: Array.from({ length: settings.copies }, () => add("copy", { machine: copy, config: undefined })),
    patience: settings.patience,
  }),
  operations: {
    write: {
      says: "Set it to a value that nobody else writes.",
      input: ({ id }) => id,
      *run({ places, id, input }) {
        const known = yield* newest(places);
        if (known === undefined) return failed();
        const version = { turn: known.turn + 1, writer: id, value: input as number };
        return (yield* askMost(places, { kind: "put", version })) === undefined ? unknown() : ok();
      },
    },
    read: {
      says: "Read it.",
      *run({ places }) {
        const version = yield* newest(places);
        return version === undefined ? failed() : ok(version.value);
      },
    },
  },
  promises: { atomic: "reads and writes are as if each happened at one moment" },
  check: ({ broken }) => ({
    finish(history) {
      const { verdict } = check(historyOf(history, MODELS.register), MODELS.register, { initial: 0 });
      if (verdict === "violated") broken("atomic", "no order of the operations explains what the reads returned");
    },
  }),
});
