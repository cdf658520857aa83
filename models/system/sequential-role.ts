/**
 * A role that does one thing after the other, such as a manager that looks after the rest. It is written as client operations are
 * (models/system/requests.ts), because a machine of its own would be mostly about who has answered yet.
 *
 * A round is a program. When it ends the next one begins, with what was remembered; so each round has to wait for something.
 */

import type { Effects, Machine, Tagged } from "../../sim/machine.ts";
import { type ProgramRun, type Progress, resumeProgram, startProgram } from "../../sim/program.ts";
import { answerAtOnce } from "./at-once.ts";
import { firstNumber } from "./first-number.ts";
import type { AnyMessage, ClientRequest, Step } from "./requests.ts";
import { expectNumbers } from "./user-code-error.ts";

export interface SequentialState<Config> {
  readonly config: Config;
  run: ProgramRun<Config, unknown>;
  /** Numbers of rounds and of messages; no two lives count from the same. */
  next: number;
  /** Answers to what the round has asked, the first of which has this number; those to come are undefined. */
  firstAwaited: number;
  answers: (Tagged | undefined)[];
  missing: number;
  memory: unknown;
}

type Timer = "goOn";

/** The role whose rounds these are. */
export function sequentialRole<Config>(
  round: (config: Config) => Step<void>,
): Machine<Config, SequentialState<Config>, Tagged, Timer> {
  return {
    start(config, out) {
      const first = firstNumber(out.now);
      const run = { id: first, args: config, results: [] };
      const nothingAsked = { firstAwaited: 0, answers: [], missing: 0 };
      const state = { config, run, next: first + 1, ...nothingAsked, memory: undefined };
      advance(state, startProgram(round, run, out.programs), out);
      return state;
    },

    receive(state, _from, message, out) {
      const { request = -1 } = message as Tagged & { readonly request?: number };
      const index = request - state.firstAwaited;
      // What comes late or twice belongs to nothing any more.
      if (!(index >= 0 && index < state.answers.length) || state.answers[index] !== undefined) return;
      state.answers[index] = message;
      if (--state.missing > 0) return;
      out.cancelTimer("goOn");
      goOn(state, out);
    },

    timeout: (state, _timer, out) => goOn(state, out),
  };

  function goOn(state: SequentialState<Config>, out: Effects<Tagged, Timer>): void {
    const { answers } = state;
    state.answers = [];
    advance(state, resumeProgram(round, state.run, answers, out.programs), out);
  }

  /** Carries out what the rounds ask for, until one has to wait. */
  function advance(
    state: SequentialState<Config>,
    first: Progress<ClientRequest, void>,
    out: Effects<Tagged, Timer>,
  ): void {
    let progress = first;
    for (;;) {
      if (progress.done) {
        state.run = { id: state.next++, args: state.config, results: [] };
        progress = startProgram(round, state.run, out.programs);
        continue;
      }
      const { request } = progress;
      expectNumbers(request, "a role");
      switch (request?.kind) {
        case "ask":
          state.firstAwaited = state.next;
          state.answers = request.questions.map(() => undefined);
          state.missing = request.enough;
          for (const { to, message } of request.questions) {
            out.send(to, { ...message, request: state.next++ } as AnyMessage);
          }
          if (request.withinNanos !== undefined) out.setTimer("goOn", request.withinNanos);
          return;
        case "pause":
          out.setTimer("goOn", request.nanos);
          return;
        default:
          progress = resumeProgram(
            round,
            state.run,
            answerAtOnce(request, state, out, "a role"),
            out.programs,
          );
      }
    }
  }
}
