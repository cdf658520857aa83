/**
 * Histories as lists of invocations and completions (docs/reference/history-formats.md, "Events"). Events are
 * paired as they are read and not kept, because a file may have millions.
 */

import type { Packer } from "../checker.ts";
import type { Clock, Ending, Operation } from "../history.ts";
import type { Ignored } from "../ignored.ts";
import { type Item, isIdentity, isTime, shown, timeIn, ValidationErrors } from "./items.ts";
import { SourceLocations } from "./source-locations.ts";

const FIELDS = [
  "process",
  "type",
  "f",
  "name",
  "operation",
  "key",
  "value",
  "input",
  "output",
  "time",
  "timeNanos",
];
/** In order of precedence. */
const TIME_FIELDS = ["timeNanos", "time", "timestamp", "ts"];
/** Fields that the format defines. All others are copied to `Operation.fields`. */
const OWN_FIELDS: ReadonlySet<string> = new Set([...FIELDS, "index"]);

/** Maps the `type` of an event to the outcome that it reports, or to "invoke". */
const ENDINGS: Readonly<Record<string, Ending | "invoke">> = Object.assign(Object.create(null), {
  invoke: "invoke",
  call: "invoke",
  ok: "ok",
  return: "ok",
  fail: "failed",
  failed: "failed",
  info: "unknown",
  unknown: "unknown",
});

/** A keyword that was converted to a string may have kept its colon. */
const withoutColon = (name: unknown): string => String(name).replace(/^:/, "");

/** Jepsen's fault-injection process. Its events are not client operations. */
const NEMESIS = "nemesis";

/** An invocation event and its position in the history. */
interface Invocation {
  readonly item: Item;
  readonly place: number;
}

/**
 * An operation under construction. Its times are still event positions, and packing may remove its values.
 */
type Draft = Omit<Operation, "invoked" | "returned" | "ended" | "input" | "output" | "told"> & {
  input: unknown;
  output: unknown;
  told: unknown;
  invoked: number;
  returned: number;
  ended: number | undefined;
};

/** Chooses a packer from the first operations of a history. Returns undefined if none applies. */
export type PackerFor = (operations: readonly Operation[]) => Packer | undefined;

/** The number of operations used to recognise a history's model. Shorter histories need no packing. */
const SAMPLE_LENGTH = 1_000;

export class EventReader {
  readonly places = new SourceLocations("event");
  private readonly complaints = new ValidationErrors();
  private readonly operations: Draft[] = [];
  /** Pending invocations, indexed by operation number or by process. */
  private readonly openByNumber = new Map<number, Invocation>();
  private readonly openByProcess = new Map<string | number, Invocation>();
  /** The timestamp of each event, by position. NaN for a client event without a timestamp. */
  private readonly times: number[] = [];
  /** The order of the events in the file is the real-time order, and overrides their timestamps. */
  private readonly inOrder: boolean;
  /** Whether to reject unknown fields that look like misspellings or that report a failure. */
  private readonly isStrict: boolean;
  private timeField = "time";
  private count = 0;
  /**
   * Whether the history has only completions, as transaction histories may. Each transaction is then assumed
   * to start when the previous one of its process ended.
   */
  private endsOnly: boolean | undefined;
  private readonly lastEnds = new Map<unknown, number>();
  /** Whether the first event has no process. Each invocation is then paired with the next completion. */
  private isAnonymous: boolean | undefined;
  private readonly skipped = { nemesis: 0, unpaired: 0, times: 0 };
  private packer: Packer | undefined;
  private readonly packerFor: PackerFor | undefined;

  /** `isJepsens`: the file is in one of Jepsen's formats. */
  constructor(first: Item, isJepsens: boolean, packerFor?: PackerFor) {
    this.packerFor = packerFor;
    this.inOrder = isJepsens || first.fields.index === 0;
    this.isStrict = !isJepsens;
  }

  read(item: Item): void {
    const place = this.count++;
    const { fields } = item;
    const { process, type } = fields;
    if (process === NEMESIS || process === `:${NEMESIS}`) {
      this.skipped.nemesis++;
      return;
    }
    this.places.add(place, item);
    if (this.isStrict) this.complaints.checkNames(item, place, FIELDS);
    const ending = ENDINGS[type as string] ?? ENDINGS[withoutColon(type)];
    this.endsOnly ??= ending !== "invoke" && isSteps(fields.value);
    this.isAnonymous ??= process === undefined;
    if (ending === "ok" && this.isStrict)
      this.complaints.checkSuccess(item, place, 'set "type" to fail or info, or remove the field');
    if (ending === undefined) {
      this.wrong(item, place, "type", `expected one of ${Object.keys(ENDINGS).join(", ")}`);
    } else if (this.endsOnly && ending !== "invoke") {
      this.add({ item: isIdentity(process) ? item : withProcess(item, place), place }, ending, item, place);
      this.times[place] = this.timeOf(item, place);
      if (isIdentity(process)) this.lastEnds.set(process, place);
    } else if (this.endsOnly) {
      this.wrong(item, place, "type", "the events before it are completions without an invocation");
    } else if (this.isAnonymous && process !== undefined) {
      this.wrong(item, place, "process", "the first event has no process, so no event may have one");
    } else if (!this.isAnonymous && !isIdentity(process)) {
      this.wrong(item, place, "process", "expected a number or a string");
    } else this.pair(item, place, ending);
  }

  private pair(item: Item, place: number, ending: Ending | "invoke"): void {
    const { process, type, operation } = item.fields;
    const isNumbered = typeof operation === "number";
    const open: Map<unknown, Invocation> = isNumbered ? this.openByNumber : this.openByProcess;
    const identity = isNumbered ? operation : process;
    const begun = open.get(identity);
    if (ending === "invoke") {
      if (begun !== undefined) {
        const why = this.isAnonymous
          ? "concurrent operations need a process, and"
          : "the process invokes while";
        this.wrong(item, place, "process", `${why} the operation of event ${begun.place} is still open`);
      }
      // Operations without a process belong to no session, so each gets a separate process.
      open.set(identity, { item: this.isAnonymous ? withProcess(item, place) : item, place });
    } else if (begun !== undefined) {
      open.delete(identity);
      const [invoked, completed] = [nameOf(begun.item.fields), nameOf(item.fields)];
      if (completed !== invoked && completed !== "" && invoked !== "" && ending !== "unknown") {
        const message = `completes ${shown(completed)}, but event ${begun.place} invoked ${shown(invoked)}; events may be missing`;
        this.complaints.add(item, place, "", message);
      }
      this.add(begun, ending, item, place);
    } else if (ending !== "unknown") {
      this.wrong(
        item,
        place,
        "process",
        `this process has no pending operation for the ${type} event to complete`,
      );
    } else {
      this.skipped.unpaired++;
      return;
    }
    this.times[place] = this.timeOf(item, place);
  }

  ignored(): Ignored {
    return {
      "nemesis event(s)": this.skipped.nemesis,
      "info event(s) without an invocation": this.skipped.unpaired,
      "out-of-order time(s)": this.skipped.times,
      ...this.complaints.unknownFields([...FIELDS, ...TIME_FIELDS]),
    };
  }

  finish(): { readonly operations: readonly Operation[]; readonly clock: Clock } {
    for (const open of [this.openByNumber, this.openByProcess]) {
      for (const begun of open.values()) this.add(begun, "unknown", undefined, undefined);
    }
    const clock = this.clock();
    this.complaints.throwIfAny();
    return { operations: this.operations.sort((a, b) => a.index - b.index), clock };
  }

  private add(begun: Invocation, outcome: Ending, end: Item | undefined, endedAt: number | undefined): void {
    const { fields } = begun.item;
    const last = end?.fields;
    const key = fields.key ?? last?.key;
    const told = last === undefined ? undefined : "output" in last ? last.output : last.value;
    const isOk = outcome === "ok";
    const asked = "input" in fields ? fields.input : fields.value;
    const operation: Draft = {
      index: begun.place,
      process: fields.process as string | number,
      name: nameOf(fields),
      key: key === undefined || key === null ? undefined : String(key),
      // A transaction's output repeats its input, so sharing the array halves the memory needed.
      input: isOk && isSteps(asked) && isSteps(told) && asked.length === told.length ? told : asked,
      output: isOk ? told : undefined,
      outcome,
      invoked: this.endsOnly ? (this.lastEnds.get(fields.process) ?? 0) : begun.place,
      returned: isOk ? endedAt! : Number.POSITIVE_INFINITY,
      told,
      endedAt,
      ended: outcome === "failed" ? endedAt : undefined,
      fields: extraFields(fields, last),
    };
    this.operations.push(operation);
    if (this.packer !== undefined) this.pack(operation);
    else if (this.operations.length === SAMPLE_LENGTH && this.inOrder) {
      this.packer = this.packerFor?.(this.operations);
      if (this.packer !== undefined) for (const each of this.operations) this.pack(each);
    }
  }

  private pack(operation: Draft): void {
    this.packer!.pack(operation);
    operation.input = operation.output = operation.told = undefined;
  }

  /** Replaces event positions with timestamps if every event has one. Returns the unit in use. */
  private clock(): Clock {
    const { times, operations } = this;
    const isPartial = times.some(Number.isNaN);
    if (isPartial || this.inOrder) this.checkListOrder();
    if (isPartial) return "events";
    if (times.length === 0) return "nanos";
    if (this.inOrder) {
      let last = Number.NEGATIVE_INFINITY;
      for (let place = 0; place < times.length; place++) {
        const time = times[place];
        if (time !== undefined) last = times[place] = time > last ? time : justAfter(last);
      }
    }
    for (const operation of operations) {
      const { index, endedAt, outcome } = operation;
      const invoked = times[this.endsOnly ? operation.invoked : index] ?? times[operations[0]!.index]!;
      operation.invoked = invoked;
      if (endedAt === undefined) continue;
      const ended = times[endedAt]!;
      if (outcome === "ok") operation.returned = ended;
      else if (outcome === "failed") operation.ended = ended;
      if (ended < invoked) {
        const allowed = `expected a time not before that of the invocation, event ${index}`;
        const message = `is ${times[endedAt]}; ${allowed}`;
        this.complaints.add(this.places.lineOf(endedAt), endedAt, this.timeField, message);
      }
    }
    return "nanos";
  }

  /**
   * The order of the list applies. Times that contradict it are counted in Jepsen's files, and errors
   * elsewhere.
   */
  private checkListOrder(): void {
    let last = Number.NEGATIVE_INFINITY;
    this.times.forEach((time, place) => {
      if (time >= last) last = time;
      else if (Number.isNaN(time)) return;
      else if (this.inOrder) this.skipped.times++;
      else {
        const untimed = this.times.findIndex(Number.isNaN);
        const message = `is earlier than a time above it, but event ${untimed} has no time; give every event a time, or sort the events`;
        this.complaints.add(this.places.lineOf(place), place, this.timeField, message);
      }
    });
  }

  /** Returns NaN for an event without a time. */
  private timeOf(item: Item, place: number): number {
    const { fields } = item;
    const field = TIME_FIELDS.find((name) => (fields[name] ?? null) !== null);
    if (field === undefined) return Number.NaN;
    const given = fields[field];
    // Jepsen writes -1 where it has no time.
    if (given === -1 && field === "time") return Number.NaN;
    this.timeField = field;
    const time = typeof given === "string" && /^-?\d+(\.\d+)?$/.test(given) ? Number(given) : timeIn(given);
    if (isTime(time)) return time;
    if (!this.inOrder) this.wrong(item, place, field, "expected a number or an ISO 8601 time");
    return Number.NaN;
  }

  private wrong(item: Item, place: number, field: string, allowed: string): void {
    this.complaints.add(item, place, field, `is ${shown(item.fields[field])}; ${allowed}`);
  }
}

/** Whether the value is a list of micro-operations, such as `[["r", "x", null], ["append", "y", 1]]`. */
const isSteps = (value: unknown): value is readonly unknown[] =>
  Array.isArray(value) && Array.isArray(value[0]);

const withProcess = ({ fields, line }: Item, process: number): Item => ({
  fields: { ...fields, process },
  line,
});

/** Returns `time + 1`, or the next larger double if adding 1 is lost to rounding. */
function justAfter(time: number): number {
  const next = time + 1;
  return next > time ? next : time + 2 ** (Math.floor(Math.log2(Math.abs(time))) - 52);
}

/** Collects the fields of both events that the format does not define. */
function extraFields(begun: Item["fields"], end: Item["fields"] | undefined): Item["fields"] | undefined {
  let found: Record<string, unknown> | undefined;
  for (const name in begun) if (!OWN_FIELDS.has(name)) (found ??= {})[name] = begun[name];
  for (const name in end) if (!OWN_FIELDS.has(name)) (found ??= {})[name] = end[name];
  return found;
}

function nameOf({ f, name, operation }: Item["fields"]): string {
  if (typeof f === "string") return f.startsWith(":") ? withoutColon(f) : f;
  if (typeof name === "string") return name;
  return typeof operation === "string" ? operation : "";
}
