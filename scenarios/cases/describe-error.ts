import { inspect } from "node:util";
import { oneLine } from "../../models/system/user-code/user-code-error.ts";
import { stepOf } from "../../sim/processes/step-errors.ts";
import { isOfUser } from "../programs/program-guards.ts";

/** Returns a message for a thrown value. User code can throw values that are not errors. */
export function messageOfThrown(thrown: unknown): string {
  if (thrown instanceof Error) return thrown.message;
  return typeof thrown === "string"
    ? JSON.stringify(thrown)
    : inspect(thrown, { breakLength: Number.POSITIVE_INFINITY });
}

const FRAME = /^ +at (?:.*?\()?(.*[/\\]([^/\\]+\.[cm]?[jt]s))(?:\?[^:\s]*)?:(\d+)/gm;
/** The frames from here on belong to the code that runs the simulation, not to the step. */
const EVENT_LOOP = /^ +at (?:\w*Simulation\S*\.(?:run|start)|runCase|Replay\.\w+) /m;

/**
 * Returns a one-line message with the file and line, and the step that threw. It prefers a line of the user's
 * code to one of bokisim's. Directories are omitted, because they differ between machines.
 */
export function describeError(error: unknown): string {
  if (!(error instanceof Error)) return oneLine(messageOfThrown(error));
  const stack = error.stack ?? "";
  const inStep = [...stack.split(EVENT_LOOP)[0]!.matchAll(FRAME)];
  const [, , name, line] = inStep.find(([, file]) => isOfUser(file!)) ?? [...stack.matchAll(FRAME)][0] ?? [];
  const step = stepOf(error);
  const where = [name && `${name}:${line}`, step && `in ${step}`]
    .filter((each) => each !== undefined)
    .join(", ");
  return oneLine(where === "" ? error.message : `${error.message} (${where})`);
}
