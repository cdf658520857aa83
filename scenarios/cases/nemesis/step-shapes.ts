/**
 * Classifies the steps of a run. A step's shape is its input, its role, and the first message that it sends or
 * else its write to the disk. Heartbeats have common shapes, and elections have rare ones.
 */

import { timerName } from "../../../sim/events/timer-key.ts";
import { type Address, CLOSED } from "../../../sim/machine.ts";
import type { Process } from "../../../sim/processes/process.ts";
import type { StepTrigger } from "../../../sim/processes/step-hooks.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import type { Guard } from "./trial-run.ts";

/** A node in a tree of shapes, with one level for each of their parts. That is faster than joining them into a key. */
export class Shape {
  /** Identifies the shape in other runs. */
  readonly key: string;
  private children: Map<string, Shape> | undefined = undefined;

  constructor(key: string) {
    this.key = key;
  }

  child(name: string): Shape {
    this.children ??= new Map();
    let child = this.children.get(name);
    if (child === undefined) this.children.set(name, (child = new Shape(`${this.key} ${name}`)));
    return child;
  }
}

export interface ShapeListener {
  beginStep?(process: Process, trigger: StepTrigger): void;
  /**
   * Called before a step sends its first message, with the kind of that message. For a step that sends nothing,
   * it is called after the step if that wrote to the disk.
   */
  onShape(process: Process, shape: Shape, sentKind: string | undefined): void;
  /** Called before each message is sent, and after `onShape`. */
  beforeSend?(from: Process, to: Address, kind: string): void;
}

/** Reports the steps after `fromNanos`, and all messages. */
export function followShapes(
  simulation: Simulation,
  fromNanos: number,
  listener: ShapeListener,
  guard: Guard,
): void {
  const shapes = new Shape("");
  /** The process of the current step and the shapes with its input, until it has sent its first message. */
  let stepping: Process | undefined;
  let input = shapes;
  const beginStep = guard((process: Process, trigger: StepTrigger): void => {
    if (simulation.nowNanos <= fromNanos) return;
    listener.beginStep?.(process, trigger);
    stepping = process;
    input = shapes.child(trigger.kind).child(nameOf(trigger));
  });
  const afterWrite = guard((process: Process): void => {
    if (stepping === process)
      listener.onShape(process, input.child(process.role).child("(write)"), undefined);
  });
  simulation.followAllSteps({
    step(process, trigger, out, run) {
      beginStep(process, trigger);
      const writes = process.host.disk?.writes;
      run(out);
      if (process.host.disk?.writes !== writes) afterWrite(process);
    },
    crash: (_, run) => run(),
  });
  simulation.transport.beforeSend = guard((from, to, { kind }): void => {
    if (from === stepping && kind !== CLOSED.kind) {
      stepping = undefined;
      listener.onShape(from, input.child(from.role).child(kind), kind);
    }
    listener.beforeSend?.(from, to, kind);
  });
}

/** A numbered timer belongs to one operation, so its name would make every shape rare. */
function nameOf(trigger: StepTrigger): string {
  const name =
    trigger.kind === "message"
      ? trigger.message.kind
      : trigger.kind === "timer"
        ? timerName(trigger.timer)
        : "";
  return typeof name === "number" || /\d$/.test(name) ? "" : name;
}
