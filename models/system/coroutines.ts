/**
 * Several programs at a time in one process: the operations of a client, or what a server does for others beside looking after itself.
 *
 * Each asks for one thing at a time (models/system/requests.ts). What it has sent is numbered, and an answer belongs to the program that waits for
 * its number; what comes later, twice or for an earlier life of the process belongs to none. All share one memory (`recall`, `remember`).
 */

import type { Effects, Tagged } from "../../sim/machine.ts";
import { type ProgramRun, type Progress, resumeProgram, startProgram } from "../../sim/program.ts";
import { add, find, type InFlight, remove } from "../../sim/structures/in-flight.ts";
import { answerAtOnce } from "./at-once.ts";
import type { AnyMessage, ClientRequest, Step } from "./requests.ts";
import { expectNumbers } from "./user-code-error.ts";

/** A program that has not ended. */
interface Open<About> {
  readonly name: string;
  readonly about: About;
  readonly run: ProgramRun<unknown, unknown>;
  /** Answers to what it has asked, the first of which has this number; those to come are undefined. */
  firstAwaited: number;
  answers: (Tagged | undefined)[];
  /** How many more of them it waits for. */
  missing: number;
}

/** Part of the state of the process. */
export interface Several<About> {
  /** Numbers of programs and of messages; no two lives may count from the same. */
  next: number;
  readonly open: InFlight<Open<About>>;
  /** Of each message without an answer: whose it is. */
  readonly asked: InFlight<number>;
  memory: unknown;
}

/** A timer that is a number: that program has waited long enough. */
type Out = Effects<Tagged, number>;

/**
 * Runs programs by their names. `whoOf`: whose slip it is when one asks for nonsense. `ended`: is given what a program has returned, and what
 * `begin` was told about it.
 */
export function runSeveral<About, State extends Several<About>, Result>(
  // biome-ignore lint/suspicious/noExplicitAny: programs with arguments of every kind side by side.
  programs: Readonly<Record<string, (args: any) => Step<Result>>>,
  whoOf: (name: string) => string,
  ended: (state: State, about: About, result: Result, name: string, out: Out) => void,
) {
  return {
    /** `number`: one that `state.next` has given. */
    begin(state: State, number: number, name: string, args: unknown, about: About, out: Out): void {
      const run = { id: number, args, results: [] };
      add(state.open, number, { name, about, run, firstAwaited: 0, answers: [], missing: 0 });
      advance(state, number, startProgram(programs[name]!, run, out.programs), out);
    },

    /** Takes in an answer; false: nobody waits for it. */
    take(state: State, message: Tagged, out: Out): boolean {
      const { request } = message as Tagged & { readonly request?: number };
      const owner = request === undefined ? undefined : remove(state.asked, request);
      const open = owner === undefined ? undefined : find(state.open, owner);
      if (open === undefined) return false;
      open.answers[request! - open.firstAwaited] = message;
      open.missing--;
      if (open.missing > 0) return true;
      out.cancelTimer(owner!);
      resume(state, owner!, answersTo(state, open), out);
      return true;
    },

    /** Its timer has expired. */
    goOn(state: State, number: number, out: Out): void {
      const open = find(state.open, number);
      if (open !== undefined) resume(state, number, answersTo(state, open), out);
    },
  };

  function resume(state: State, number: number, result: unknown, out: Out): void {
    const { name, run } = find(state.open, number)!;
    advance(state, number, resumeProgram(programs[name]!, run, result, out.programs), out);
  }

  /** Carries out what a program asks for, until it has to wait or has ended. */
  function advance(state: State, number: number, first: Progress<ClientRequest, Result>, out: Out): void {
    const open = find(state.open, number)!;
    const { name, about, run } = open;
    let progress = first;
    while (!progress.done) {
      const { request } = progress;
      expectNumbers(request, whoOf(name));
      switch (request?.kind) {
        case "ask": {
          open.firstAwaited = state.next;
          open.answers = request.questions.map(() => undefined);
          open.missing = request.enough;
          for (const { to, message } of request.questions) {
            const asked = state.next++;
            add(state.asked, asked, number);
            out.send(to, { ...message, request: asked } as AnyMessage);
          }
          if (request.withinNanos !== undefined) out.setTimer(number, request.withinNanos);
          return;
        }
        case "pause":
          open.answers = [];
          out.setTimer(number, request.nanos);
          return;
        default: {
          const result = answerAtOnce(request, state, out, whoOf(name));
          progress = resumeProgram(programs[name]!, run, result, out.programs);
        }
      }
    }
    remove(state.open, number);
    ended(state, about, progress.answer, name, out);
  }
}

/** What has been answered; the rest comes too late. */
function answersTo<About>(
  { asked }: Several<About>,
  { firstAwaited, answers }: Open<About>,
): readonly (Tagged | undefined)[] {
  for (const [i, answer] of answers.entries()) if (answer === undefined) remove(asked, firstAwaited + i);
  return answers;
}
