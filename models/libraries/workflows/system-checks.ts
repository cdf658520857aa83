/**
 * The checker for fuzzed workflows (system.ts). It observes the requests and outputs of functions, and
 * inspects the final state of the log and the store.
 */

import type { Address } from "../../../sim/machine.ts";
import type { LogRecord } from "../../boki/protocol/messages.ts";
import type { WorkflowSettings } from "../../functions/workflow-settings.ts";
import type { Tables } from "../../stores/items.ts";
import type { ChecksWithMemory } from "../../system/definition.ts";
import type { Appended } from "../queue/log.ts";
import { INTENT_TABLE } from "./beldi.ts";
import {
  checkEffects,
  checkSameOutputs,
  checkVersion,
  type EndedRun,
  latestRow,
  type ReportViolation,
} from "./effect-checks.ts";
import { type Id, type Invocation, invocationIn, type WorkflowReply } from "./invocation.ts";
import type { LockRecord } from "./locks.ts";
import { type AppliedWrites, checkPrograms, noteUpdate } from "./serial-check.ts";
import { type Intent, tagOf } from "./steps.ts";
import type { Updated } from "./store.ts";
import type { WorkerObserved } from "./worker.ts";

/** The checker's access to the state of a running simulation. */
export interface SimulationView {
  readonly workflows: WorkflowSettings;
  records(): readonly LogRecord[];
  tables(): Tables;
  /** Returns whether any worker is running a workflow, or the data cannot be read because its process is down. */
  isBusy(): boolean;
}

/**
 * Returns whether the system is quiescent: nothing is running, and every workflow that started has finished.
 */
export function isQuiescent({ workflows, records, tables, isBusy }: SimulationView): boolean {
  if (isBusy()) return false;
  if (workflows.library === "beldi")
    return [...(tables().get(INTENT_TABLE)?.values() ?? [])].every(({ size }) => size === 0);
  const open = new Set<Id>();
  const ended = new Set<Id>();
  for (const { value } of records()) {
    const { intent } = value as { readonly intent?: Intent };
    if (intent?.hasEnded === true) ended.add(intent.instance);
    else if (intent?.begun !== undefined) open.add(intent.instance);
  }
  return [...open].every((instance) => ended.has(instance));
}

interface Run extends Pick<Invocation, "instance" | "part" | "caller"> {
  readonly method: string;
  /** Another execution of the same instance finished before this one started. */
  readonly isRepeated: boolean;
}

export function workflowChecks(
  seen: SimulationView,
  reportViolation: ReportViolation,
  reportUndecided?: () => void,
): ChecksWithMemory {
  const { workflows, records, tables } = seen;
  const { library } = workflows;
  const running = new Map<string, Run>();
  const ended: EndedRun[] = [];
  const finished = new Set<Id>();
  const applied: AppliedWrites = new Map();

  function observeWorker(at: Address, observed: WorkerObserved): void {
    const name = `${at} ${observed.run}`;
    if (observed.kind === "began") {
      const invocation = invocationIn(observed.value);
      if (invocation === undefined) return;
      const { instance, part, caller } = invocation;
      running.set(name, {
        instance,
        part,
        caller,
        method: observed.method,
        isRepeated: finished.has(instance),
      });
      return;
    }
    const run = running.get(name);
    if (run === undefined) return;
    if (observed.kind === "asked") {
      // Beldi is exempt, because it must repeat a write or call to find out that it is already done.
      if (run.isRepeated && library === "bokiflow")
        reportViolation(
          "skipped",
          `${run.method} was re-executed after it had finished, and issued another ${observed.command}`,
        );
      return;
    }
    running.delete(name);
    if (observed.failed === true) return;
    finished.add(run.instance);
    // Executions inside a transaction may legitimately differ, because one may get a lock that the other does
    // not.
    if (run.part !== undefined) return;
    const output = run.caller === undefined ? observed.output : (observed.output as WorkflowReply).value;
    ended.push({ execution: run.instance, method: run.method, output });
  }

  return {
    observe(at, observation) {
      const observed = observation as unknown as Appended | Updated | WorkerObserved;
      if (observed.kind === "appended") return;
      if (observed.kind === "updated") {
        checkVersion(observed, reportViolation);
        noteUpdate(applied, observed.update);
      } else observeWorker(at, observed);
    },
    memory: () => ({ running, ended, finished, applied }),
    finish() {
      checkSameOutputs(ended, reportViolation);
      // Unfinished workflows have partial effects, which would look like violations.
      if (!isQuiescent(seen)) return;
      checkEffects(tables(), ended, reportViolation);
      if (checkPrograms(tables(), applied, reportViolation).includes("unknown")) reportUndecided?.();
      const [locked] = library === "beldi" ? lockedItems(tables()) : heldLocks(records(), workflows);
      if (locked !== undefined)
        reportViolation("unlocked", `${locked} is still locked after all workflows have finished`);
    },
  };
}

/**
 * Returns BokiFlow's locks that are still held. A transaction's end frees its locks, unless `locksOutlive` is
 * on.
 */
function heldLocks(records: readonly LogRecord[], { locksOutlive }: WorkflowSettings): string[] {
  const last = new Map<string, LockRecord>();
  for (const { value } of records) {
    const record = value as Partial<LockRecord>;
    if (record.item !== undefined && record.number === (last.get(record.item)?.number ?? 0) + 1)
      last.set(record.item, record as LockRecord);
  }
  const ends = new Set(records.flatMap(({ tags }) => tags));
  return [...last.values()].flatMap(({ item, holder }) =>
    holder === undefined || (!locksOutlive && ends.has(tagOf("end", holder.transaction))) ? [] : [item],
  );
}

/** Returns Beldi's locked items. The lock is an attribute of the item. */
const lockedItems = (tables: Tables): string[] =>
  [...tables].flatMap(([table, items]) =>
    [...items.keys()]
      .filter((key) => latestRow(tables, table, key)?.HOLDER !== undefined)
      .map((key) => `${table}/${key}`),
  );
