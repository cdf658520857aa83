/** A history does not record the initial state, so a read of an initial value looks like a violation. */

import { canonical } from "./canonical.ts";
import type { History, Operation } from "./history.ts";
import { expectationOf } from "./models/cell-operations.ts";

/** Suggests `--initial` if the violating operation saw a value that nothing had written by then. */
export function initialValueHint({ operations }: History, model: string, violating: Operation): string[] {
  const earlier = operations.filter(
    ({ key, invoked, outcome }) =>
      key === violating.key && invoked <= violating.returned && outcome !== "failed",
  );
  const initial =
    model === "multi-register"
      ? unwrittenRegisters(operations, earlier, violating)
      : model === "register" || model === "kv"
        ? unwrittenValue(earlier, violating)
        : undefined;
  if (initial === undefined) return [];
  const text = canonical(initial);
  const argument = /^[\w.-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
  return [
    `No earlier operation wrote the value that was seen. If it is the initial value, pass --initial ${argument}`,
  ];
}

function unwrittenValue(earlier: readonly Operation[], violating: Operation): unknown {
  const seen = violating.name === "cas" ? expectationOf(violating).from : violating.output;
  if (seen === undefined || seen === null || earlier.some(({ name }) => name === "append")) return undefined;
  const isOverwritten = ({ name, returned }: Operation): boolean =>
    ["write", "put", "delete"].includes(name) && returned < violating.invoked;
  if (earlier.some(isOverwritten)) return undefined;
  const written = earlier.map((each) => (each.name === "cas" ? expectationOf(each).to : each.input));
  return written.some((value) => canonical(value) === canonical(seen)) ? undefined : seen;
}

type Step = readonly [kind: string, register: string | number, value: unknown];

/** Covers the registers of the whole history, because the option sets all of them at once. */
function unwrittenRegisters(
  all: readonly Operation[],
  earlier: readonly Operation[],
  violating: Operation,
): object | undefined {
  const stepsOf = ({ input, output }: Operation): readonly Step[] =>
    (output ?? input ?? []) as readonly Step[];
  const nameOf = ([, register, value]: Step): string => canonical([register, value]);
  const unwritten = (reading: readonly Operation[], writing: readonly Operation[]): readonly Step[] => {
    const written = new Set(
      writing
        .flatMap(stepsOf)
        .filter(([kind]) => kind === "write")
        .map(nameOf),
    );
    return reading
      .flatMap(stepsOf)
      .filter((step) => step[0] === "read" && step[2] !== null && !written.has(nameOf(step)));
  };
  const own = unwritten([violating], earlier);
  if (own.length === 0) return undefined;
  return Object.fromEntries([...unwritten(all, all), ...own].map(([, register, value]) => [register, value]));
}
