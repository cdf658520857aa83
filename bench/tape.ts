/**
 * Records the effects that each step of a run requests from the kernel, and replays them without the models.
 * The replay has the same digest, and its time is the cost of the kernel alone.
 */

import type { Address, Effects, Outcome, Tagged, TimerName } from "../sim/machine.ts";
import type { BoundMachine } from "../sim/processes/interpreter.ts";
import type { Simulation } from "../sim/simulation.ts";

/**
 * The effects that influence a run. The tape stores each as its index in this list, followed by three
 * arguments.
 */
const CALLS = [
  "send",
  "setTimer",
  "work",
  "begin",
  "complete",
  "setTimerAtTick",
  "cancelTimer",
  "put",
  "get",
  "sync",
  "watch",
  "crash",
  "setParallelism",
] as const;
type Call = (typeof CALLS)[number];
const END_OF_STEP = -1;
const NONE = Number.NEGATIVE_INFINITY;

export class Tape {
  private readonly numbers: number[] = [];
  /** The distinct names and messages. The tape stores their indices. */
  private readonly things: unknown[] = [];
  private readonly indices = new Map<unknown, number>();

  /** Records the steps of a simulation. Call it before the simulation starts. */
  record(simulation: Simulation): void {
    replaceMachines(simulation, (bound) => ({
      receive: (cell, from, message, out) => {
        bound.receive(cell, from, message, this.noting(simulation, out));
        this.numbers.push(END_OF_STEP);
      },
      timeout: (cell, timer, out) => {
        bound.timeout(cell, timer, this.noting(simulation, out));
        this.numbers.push(END_OF_STEP);
      },
    }));
  }

  /** Makes an identically configured simulation replay its steps from the tape. */
  play(simulation: Simulation): void {
    const { numbers, things } = this;
    let at = 0;
    const step = (out: Effects): void => {
      for (; numbers[at] !== END_OF_STEP; at += 4)
        call(out, numbers[at]!, numbers[at + 1]!, numbers[at + 2]!, numbers[at + 3]!, things);
      at++;
    };
    const player: BoundMachine = {
      receive: (_cell, _from, _message, out) => step(out),
      timeout: (_cell, _timer, out) => step(out),
    };
    replaceMachines(simulation, () => player);
  }

  private noting(simulation: Simulation, out: Effects): Effects {
    return new Proxy(out, {
      get: (_, name: Call) => {
        const member: unknown = out[name];
        if (typeof member !== "function") return member;
        return (...given: unknown[]) => {
          if (CALLS.includes(name)) {
            const [a = 0, b = 0, c = NONE] = this.argumentsOf(simulation, out.self, name, given);
            this.numbers.push(CALLS.indexOf(name), a, b, c);
          }
          return member.apply(out, given);
        };
      },
    });
  }

  private argumentsOf(simulation: Simulation, self: Address, name: Call, given: unknown[]): number[] {
    const [first, second, third, fourth] = given as number[];
    switch (name) {
      case "send": {
        const message = given[1] as Tagged;
        return [first!, this.placeOf(costsOf(simulation, self, first!, message), message), third!];
      }
      case "complete":
        return [first!, this.placeOf(second)];
      case "begin":
        return [this.placeOf(first), 0, third!];
      case "put":
        return [this.placeOf(first), second!, fourth!];
      case "watch":
      case "crash":
      case "setParallelism":
        return [first!, second!];
      default:
        return [this.placeOf(first), second!, third!];
    }
  }

  private placeOf(key: unknown, thing: unknown = key): number {
    if (!this.indices.has(key)) this.indices.set(key, this.things.push(thing) - 1);
    return this.indices.get(key)!;
  }
}

/**
 * Returns a key made of everything that the kernel reads from a message. Messages with the same key share one
 * object, so the replay allocates none.
 */
function costsOf({ processes }: Simulation, from: Address, to: Address, message: Tagged): string {
  const sender = processes[from]!.costs;
  const receiver = processes[to]!.costs;
  return JSON.stringify([
    message.kind,
    sender?.sizeBytes(message),
    sender?.sendNanos(message),
    sender?.writeNanos?.(message),
    sender?.writerNanos?.(message),

    receiver?.receiveNanos(message),
    receiver?.readNanos?.(message),
    receiver?.skipsReader?.(message),
    receiver?.pool?.(message, undefined),
  ]);
}

/**
 * Performs the effect with index `what` in `CALLS`. Comparing names instead would take 10% of the replay's
 * time.
 */
function call(out: Effects, what: number, a: number, b: number, c: number, things: readonly unknown[]): void {
  if (what === 0) out.send(a, things[b] as Tagged, c === NONE ? undefined : c);
  else if (what === 1) out.setTimer(things[a] as TimerName, b);
  else if (what === 2) out.work(things[a] as string, b);
  else if (what === 3) out.begin(things[a] as string, undefined, c === NONE ? undefined : c);
  else if (what === 4) out.complete(a, things[b] as Outcome);
  else if (what === 5) out.setTimerAtTick(things[a] as TimerName, b, c);
  else if (what === 6) out.cancelTimer(things[a] as TimerName);
  else if (what === 7) out.put(things[a] as string, b, true, c);
  else if (what === 8) out.get(things[a] as string, b);
  else if (what === 9) out.sync(things[a] as TimerName);
  else if (what === 10) out.watch(a);
  else if (what === 11) out.crash(a);
  else out.setParallelism(a, b);
}

/** Wraps the state machine of every process, including processes that start later. */
function replaceMachines(simulation: Simulation, by: (bound: BoundMachine) => BoundMachine): void {
  for (const process of simulation.processes) if (!process.isLazy) process.bound = by(process.bound);
  const prepare = simulation.prepare.bind(simulation);
  simulation.prepare = (lazy) => {
    const process = prepare(lazy);
    process.bound = by(process.bound);
    return process;
  };
}
