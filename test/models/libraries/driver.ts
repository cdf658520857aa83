/**
 * Runs function code against a log and stores in memory, one effect at a time. What happens next is drawn by `choose`, so a test that draws it sees
 * orders, late indexes and crashes that a simulated deployment hardly ever comes to; without it things happen one after the other, and `counts` is what
 * a call costs that nobody disturbs.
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
import { answerOfTables, type Command, type Tables } from "../../../models/stores/items.ts";

export interface WorldOptions {
  /** What each method runs; `request` is the number of the call from outside that it is for. */
  readonly methods?: Readonly<Record<string, (value: unknown, request: number) => FunctionSteps<unknown>>>;
  /** Services that keep data, by their names. */
  readonly stores?: Readonly<Record<string, (command: string, question: unknown) => unknown>>;
  /** An integer in [0, options). Default: one thing after the other, what was called asynchronously at the end, and draws of the code count up. */
  readonly choose?: (options: number) => number;
  /** Which of so many things goes on, the newest one last. Default: as `choose` says. */
  readonly next?: (options: number) => number;
  /** Whether the aux data of a record that is read is still there. Default: yes. */
  readonly keepsAux?: () => boolean;
  /** Whether reads may miss what others have appended since the call began, as far as the log allows. Default: no. */
  readonly isIndexLate?: boolean | (() => boolean);
  /** Whether a call's process ends at this boundary: before an effect takes place, or before its result is there. They are numbered from 0. */
  readonly crashes?: (boundary: number, run: Run) => boolean;
}

/** A call, or steps that run by themselves. */
export interface Run {
  readonly method: string;
  readonly value: unknown;
  readonly request: number;
  state: "running" | "ended" | "failed" | "crashed";
  output: unknown;
  /** Why it failed. */
  error: unknown;
}

interface RunningRun extends Run {
  readonly steps: FunctionSteps<unknown>;
  /** Who waits for it. */
  readonly caller: Effect | undefined;
  /** It sees the log up to here at least. */
  seen: Seqnum;
  missing: number;
  results: (RequestResult | undefined)[];
  isList: boolean;
}

/** Something that a run has asked for. */
interface Effect {
  readonly run: RunningRun;
  readonly request: FunctionRequest;
  readonly place: number;
  result: RequestResult | undefined;
}

const START = join(logspaceId(0, 1), 0);
const DONE = { output: undefined };
const NOTHING = { seqnum: 0, record: undefined, aux: undefined };

/** DynamoDB's tables, as a store of a world. */
export function itemStore(tables: Tables = new Map()) {
  return {
    tables,
    answer: (command: string, question: unknown) => answerOfTables(tables, command as Command, question),
  };
}

export function createWorld(options: WorldOptions = {}) {
  const { methods = {}, stores = {}, keepsAux = () => true, isIndexLate = false, crashes } = options;
  const pick = options.choose ?? ((count: number) => count - 1);
  const { next = pick } = options;
  const records: LogRecord[] = [];
  /** Places of the records with each tag; 0: of all. */
  const tagged = new Map<Tag, number[]>([[0, []]]);
  const aux = new Map<Seqnum, AuxData>();
  const trimmed = new Map<Tag, Seqnum>();
  /** Effects that have not taken place, or whose results are on their way. */
  const open: Effect[] = [];
  const counts: Record<string, number> = {};
  const runs: Run[] = [];
  const isLate = () => (typeof isIndexLate === "function" ? isIndexLate() : isIndexLate);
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
      // Nobody can tell when a run computes, so that takes none of its turns.
      while (step.done !== true && step.value.op === "work") step = run.steps.next(DONE);
    } catch (error) {
      // Any other error is a bug of the code.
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
    // The first of several is carried out first where nothing is drawn.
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

  /** The result of an effect is on its way to its run. */
  function answer(effect: Effect, result: RequestResult): void {
    if (effect.run.state !== "running") return;
    effect.result = result;
    open.push(effect);
  }

  /** Ends the process that a run is in: nobody hears of it but its caller, and what it has called goes on. */
  function crash(run: Run): void {
    if (run.state !== "running") return;
    for (let i = open.length - 1; i >= 0; i--) if (open[i]!.run === run) open.splice(i, 1);
    end(run as RunningRun, "crashed");
  }

  /** What comes of an effect; undefined: somebody else's end answers it. */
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

  /** How far the index is that answers a read: at least as far as the call has seen. */
  function indexOf(run: RunningRun): Seqnum {
    const behind = START + records.length - run.seen;
    run.seen += isLate() && behind > 0 ? pick(behind + 1) : behind;
    return run.seen;
  }

  function count(what: string): void {
    counts[what] = (counts[what] ?? 0) + 1;
  }

  /** Carries on with one thing. False: nothing is left to do. */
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
    /** What was asked for, by operation of the log, command of a store, `call` and `callAsync`. */
    counts,
    /** All calls so far, in the order in which they began. */
    runs,
    records,
    boundaries: () => boundaries,
    /** Calls a method from outside. */
    call(method: string, value?: unknown): Run {
      const request = requests++;
      return begin(method, value, request, codeOf(method, value, request));
    },
    /** Runs steps by themselves. */
    begin: (code: FunctionSteps<unknown>): Run => begin("", undefined, requests++, code),
    step,
    /** Goes on until nothing is left to do. */
    finish(): void {
      while (step());
    },
    /** Runs steps, and everything else, to the end; what they came to. */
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
