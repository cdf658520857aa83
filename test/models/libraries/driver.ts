/**
 * Runs function code against an in-memory log and stores, one effect at a time. `choose` picks what happens
 * next, so a randomized test reaches interleavings, lagging indexes and crashes that a simulated deployment
 * rarely does. Without `choose`, effects run sequentially, and `counts` gives the cost of an uncontended
 * call.
 *
 *     const world = createWorld({ methods: { "Shop.Buy": buy }, stores: { items: itemStore().answer } });
 *     const order = world.call("Shop.Buy", { seat: 7 });
 *     world.finish();
 *     expect(order.output).toBe(true);
 */

import { type LogResult, RequestError, type RequestResult } from "../../../models/boki/client/log-api.ts";
import { join, logspaceId, type Seqnum, type Tag } from "../../../models/boki/protocol/identifiers.ts";
import type { AuxData, LogRecord } from "../../../models/boki/protocol/messages.ts";
import type { FunctionRequest, FunctionSteps } from "../../../models/functions/requests.ts";
import { MARKERS } from "../../../models/libraries/collected-log.ts";
import { type Command, executeOnTables, type Tables } from "../../../models/stores/items.ts";

export interface WorldOptions {
  /** The program of each method. `request` is the number of the external call that it serves. */
  readonly methods?: Readonly<Record<string, (value: unknown, request: number) => FunctionSteps<unknown>>>;
  /** The data stores, by name. */
  readonly stores?: Readonly<Record<string, (command: string, question: unknown) => unknown>>;
  /**
   * Returns an integer in [0, options). By default effects run sequentially, asynchronous calls run last, and
   * the code's random choices count up.
   */
  readonly choose?: (options: number) => number;
  /** Picks which pending effect runs next. The newest has the highest index. Default: `choose`. */
  readonly next?: (options: number) => number;
  /** Whether a read still finds its record's aux data. Default: always. */
  readonly keepsAux?: () => boolean;
  /**
   * Whether reads may miss records that other calls appended since this call began, within the log's
   * guarantees. Default: no.
   */
  readonly isIndexLate?: boolean | (() => boolean);
  /**
   * Whether a call crashes at this boundary. There is one before each effect and one before its result,
   * numbered from 0.
   */
  readonly crashes?: (boundary: number, run: Run) => boolean;
}

/** A function call, or standalone steps. */
export interface Run {
  readonly method: string;
  readonly value: unknown;
  readonly request: number;
  state: "running" | "ended" | "failed" | "crashed";
  output: unknown;
  /** The reason for a failure. */
  error: unknown;
}

interface RunningRun extends Run {
  readonly steps: FunctionSteps<unknown>;
  /** The run that waits for this one. */
  readonly caller: Effect | undefined;
  /** The run sees the log at least up to here. */
  seen: Seqnum;
  missing: number;
  results: (RequestResult | undefined)[];
  isList: boolean;
}

/** An effect that a run has requested. */
interface Effect {
  readonly run: RunningRun;
  readonly request: FunctionRequest;
  readonly place: number;
  result: RequestResult | undefined;
}

const START = join(logspaceId(0, 1), 0);
const DONE = { output: undefined };
const NOTHING = { seqnum: 0, record: undefined, aux: undefined };

/** An in-memory DynamoDB store for a world. */
export function itemStore(tables: Tables = new Map()) {
  return {
    tables,
    answer: (command: string, question: unknown) => executeOnTables(tables, command as Command, question),
  };
}

export function createWorld(options: WorldOptions = {}) {
  const { methods = {}, stores = {}, keepsAux = () => true, isIndexLate = false, crashes } = options;
  const pick = options.choose ?? ((count: number) => count - 1);
  const { next = pick } = options;
  const records: LogRecord[] = [];
  /** For each tag, the indices of its records. Tag 0 lists every record. */
  const tagged = new Map<Tag, number[]>([[0, []]]);
  const aux = new Map<Seqnum, AuxData>();
  const trimmed = new Map<Tag, Seqnum>();
  /** Effects that have not run yet, or whose results have not been delivered. */
  const open: Effect[] = [];
  const counts: Record<string, number> = {};
  const runs: Run[] = [];
  const isLate = () => (typeof isIndexLate === "function" ? isIndexLate() : isIndexLate);
  /** An index that shows a trim of the garbage collector has every record before that trim. */
  let collectedAt = START;
  let boundaries = 0;
  let requests = 0;
  let steps = 0;
  let draws = 0;
  const countUp = (count: number) => draws++ % count;

  function begin(
    method: string,
    value: unknown,
    request: number,
    code: FunctionSteps<unknown>,
    caller?: Effect,
  ): Run {
    const run: RunningRun = {
      method,
      value,
      request,
      steps: code,
      caller,
      seen: caller?.run.seen ?? START,
      state: "running",
      output: undefined,
      error: undefined,
      missing: 0,
      results: [],
      isList: false,
    };
    runs.push(run);
    goOn(run, undefined);
    return run;
  }

  function goOn(run: RunningRun, result: RequestResult | undefined): void {
    let step: IteratorResult<FunctionRequest, unknown>;
    try {
      step = run.steps.next(result!);
      // CPU work is not observable, so it is not a scheduling point.
      while (step.done !== true && step.value.op === "work") step = run.steps.next(DONE);
    } catch (error) {
      // Any other error is a bug in the code under test.
      if (!(error instanceof RequestError)) throw error;
      run.error = error;
      end(run, "failed");
      return;
    }
    if (step.done === true) {
      run.output = step.value;
      end(run, "ended");
      return;
    }
    const { value: request } = step;
    run.isList = request.op === "all";
    const asked = request.op === "all" ? request.requests : [request];
    run.results = asked.map(() => undefined);
    run.missing = asked.length;
    if (asked.length === 0) goOn(run, []);
    // With the default scheduler, the first of several requests runs first.
    asked.forEach((each, place) => {
      open.push({ run, request: each, place, result: undefined });
    });
    if (options.choose === undefined && asked.length > 1) open.push(...open.splice(-asked.length).reverse());
  }

  function end(run: RunningRun, state: Run["state"]): void {
    run.state = state;
    const { caller } = run;
    if (caller !== undefined) answer(caller, { output: run.output, failed: state !== "ended" });
  }

  /** Queues an effect's result for delivery to its run. */
  function answer(effect: Effect, result: RequestResult): void {
    if (effect.run.state !== "running") return;
    effect.result = result;
    open.push(effect);
  }

  /** Crashes a run. Only its caller is notified, and its callees continue. */
  function crash(run: Run): void {
    if (run.state !== "running") return;
    for (let i = open.length - 1; i >= 0; i--) if (open[i]!.run === run) open.splice(i, 1);
    end(run as RunningRun, "crashed");
  }

  /** Executes an effect and returns its result, or undefined if the result comes from a callee later. */
  function carryOut(effect: Effect): RequestResult | undefined {
    const { run, request } = effect;
    switch (request.op) {
      case "append": {
        count("append");
        const { tags, dataBytes, value } = request;
        const seqnum = START + records.length;
        for (const tag of new Set([0, ...tags])) {
          const positions = tagged.get(tag);
          if (positions === undefined) tagged.set(tag, [records.length]);
          else positions.push(records.length);
        }
        records.push({ localid: records.length, logBook: 1, tags, dataBytes, data: 0, value });
        run.seen = seqnum + 1;
        return { ...NOTHING, outcome: "ok", seqnum };
      }
      case "readNext":
      case "readNextBlock":
      case "readPrev":
      case "checkTail":
        count(request.op);
        return read(run, request);
      case "setAuxData":
        count("setAuxData");
        aux.set(request.seqnum, request.aux);
        return { ...NOTHING, outcome: "ok" };
      case "trim":
        count("trim");
        if (request.tag === MARKERS) collectedAt = START + records.length;
        trimmed.set(request.tag, Math.max(trimmed.get(request.tag) ?? 0, request.seqnum));
        return { ...NOTHING, outcome: "ok" };
      case "invoke": {
        const { program, args } = request.input;
        count(request.async ? "callAsync" : "call");
        const code = codeOf(program, args, run.request);
        if (!request.async) begin(program, args, run.request, code, effect);
        else {
          answer(effect, DONE);
          const { length } = open;
          begin(program, args, run.request, code);
          if (options.choose === undefined) open.unshift(...open.splice(length));
        }
        return undefined;
      }
      case "store": {
        const store = stores[request.store];
        if (store === undefined) throw new Error(`there is no store ${request.store}`);
        count(request.command);
        return { output: store(request.command, request.question) };
      }
      case "choose":
        return (options.choose ?? countUp)(request.options);
      case "now":
        return steps;
      case "sample":
      case "place":
      case "measured":
        return 0;
      case "publish":
      case "work":
      case "cpu":
      case "sleep":
        return DONE;
      case "all":
        throw new Error("several things at once are asked for in one list");
    }
  }

  function codeOf(method: string, value: unknown, request: number): FunctionSteps<unknown> {
    if (methods[method] === undefined) throw new Error(`there is no method ${method}`);
    return methods[method](value, request);
  }

  function read(
    run: RunningRun,
    {
      op,
      tag,
      seqnum,
    }: Extract<FunctionRequest, { op: "readNext" | "readPrev" | "readNextBlock" | "checkTail" }>,
  ): LogResult {
    const known = indexOf(run);
    const first = Math.max(trimmed.get(0) ?? 0, trimmed.get(tag) ?? 0);
    const isThere = (place: number) => START + place >= first && START + place < known;
    const positions = tagged.get(tag) ?? [];
    const isBack = op === "readPrev" || op === "checkTail";
    const at = isBack
      ? positions.findLast((place) => START + place <= seqnum && isThere(place))
      : positions.find((place) => START + place >= seqnum && isThere(place));
    if (at === undefined) return { ...NOTHING, outcome: "empty" };
    const found = START + at;
    return {
      outcome: "ok",
      seqnum: found,
      record: records[at]!,
      aux: keepsAux() ? aux.get(found) : undefined,
    };
  }

  /** Returns how far the index that serves a read has progressed: at least as far as the call has seen. */
  function indexOf(run: RunningRun): Seqnum {
    run.seen = Math.max(run.seen, collectedAt);
    const behind = START + records.length - run.seen;
    run.seen += isLate() && behind > 0 ? pick(behind + 1) : behind;
    return run.seen;
  }

  function count(what: string): void {
    counts[what] = (counts[what] ?? 0) + 1;
  }

  /** Runs one pending effect. Returns false if there is none. */
  function step(): boolean {
    if (open.length === 0) return false;
    steps++;
    const [effect] = open.splice(next(open.length), 1);
    const { run, place } = effect!;
    if (crashes?.(boundaries++, run) === true) {
      crash(run);
      return true;
    }
    if (effect!.result === undefined) {
      const result = carryOut(effect!);
      if (result !== undefined) answer(effect!, result);
      return true;
    }
    run.results[place] = effect!.result;
    run.missing--;
    if (run.missing === 0) goOn(run, run.isList ? (run.results as RequestResult[]) : run.results[0]);
    return true;
  }

  return {
    /** Request counts by log operation, store command, `call` and `callAsync`. */
    counts,
    /** All calls so far, in start order. */
    runs,
    records,
    /** The records that no trim of the whole LogBook has removed. */
    live: () => records.slice((trimmed.get(0) ?? START) - START),
    boundaries: () => boundaries,
    /** Makes an external call to a method. */
    call(method: string, value?: unknown): Run {
      const request = requests++;
      return begin(method, value, request, codeOf(method, value, request));
    },
    /** Starts standalone steps. */
    begin: (code: FunctionSteps<unknown>): Run => begin("", undefined, requests++, code),
    step,
    /** Runs until no effect is pending. */
    finish(): void {
      while (step());
    },
    /** Runs the steps and all other pending work to completion, and returns the steps' result. */
    run<Value>(code: FunctionSteps<Value>): Value {
      const run = begin("", undefined, requests++, code);
      while (run.state === "running" && step());
      if (run.state !== "ended") throw run.error ?? new Error(`it has ${run.state}`);
      return run.output as Value;
    },
    crash,
  };
}

export type World = ReturnType<typeof createWorld>;
