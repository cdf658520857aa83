/** Helpers that run workflows on the in-memory driver (driver.ts). */

import { readFileSync } from "node:fs";
import type { CollectionSettings } from "../../../../models/functions/collection-settings.ts";
import { type Functions, programsOf, type RunArguments } from "../../../../models/functions/functions.ts";
import type { FunctionSteps } from "../../../../models/functions/requests.ts";
import { WORKFLOW_DEFAULTS, type WorkflowSettings } from "../../../../models/functions/workflow-settings.ts";
import type { Workflow } from "../../../../models/libraries/workflows/api.ts";
import { workflow } from "../../../../models/libraries/workflows/workflow.ts";
import { type Item, tablesWith, type Update } from "../../../../models/stores/items.ts";
import { LIBRARY } from "../../../../models/workloads/built-in-programs.ts";
import { loadApplication } from "../../../../scenarios/systems/runtime/applications/load.ts";
import { createWorld, itemStore, type WorldOptions } from "../driver.ts";

export type Body = (flow: Workflow, input: unknown) => FunctionSteps<unknown>;

interface Options extends Omit<WorldOptions, "methods" | "stores"> {
  readonly collection?: CollectionSettings;
  /** Called for every successful update, with the previous item. */
  readonly onUpdate?: (update: Update, before: Item | undefined) => void;
}

/** Creates a world with the given workflows as methods, and one store. */
export function createWorkflows(
  bodies: Readonly<Record<string, Body>>,
  settings: Partial<WorkflowSettings> = {},
  options: Options = {},
) {
  const functions = Object.fromEntries(
    Object.entries(bodies).map(([method, body]) => [
      method,
      workflow({ description: "", run: (flow, _, input) => body(flow, input) }),
    ]),
  );
  const names = Object.keys(bodies).map((method) => [method, method] as const);
  return create({ ...LIBRARY, ...functions } as Functions, names, new Map(), settings, options);
}

function create(
  functions: Functions,
  programs: readonly (readonly [method: string, program: string])[],
  initial: ReturnType<typeof tablesWith>,
  settings: Partial<WorkflowSettings>,
  options: Options,
  givenOf: (method: string) => RunArguments["given"] = () => ({}),
) {
  const { tables, answer } = itemStore(initial);
  const workflows = { ...WORKFLOW_DEFAULTS, ...settings };
  const known = programsOf(functions, { workflows, store: "items" }, options.collection);
  const restarter = ["Restarter.Run", "workflow.restart"] as const;
  const methods = Object.fromEntries(
    [...programs, restarter].map(([method, program]) => [
      method,
      (value: unknown, request: number) =>
        known[program]!({ value, request, method, given: givenOf(method) }) as FunctionSteps<unknown>,
    ]),
  );
  const items = (command: string, question: unknown) => {
    const update = command === "update" ? (question as Update) : undefined;
    const before = update && (answer("get", update) as Item | undefined);
    const result = answer(command, question);
    if (update !== undefined && result === true) options.onUpdate?.(update, before);
    return result;
  };
  return { tables, ...createWorld({ ...options, methods, stores: { items } }) };
}

const MIXES: Readonly<Record<string, string>> = {
  travel: "travellers",
  movie: "reviewers",
  operations: "all",
};

/** Creates a world for a shipped application whose methods each run one program. */
export function createApplication(name: string, settings: Partial<WorkflowSettings>, options: Options = {}) {
  const path = `scenarios/apps/${name}.yaml`;
  const application = loadApplication(readFileSync(path, "utf8"), path, { mix: MIXES[name] });
  let variables: Readonly<Record<string, number>> = {};
  const steps = new Map(
    application.methods.map(({ name: method, code }) => [
      method,
      code.find((each) => each.op === "program")!,
    ]),
  );
  const world = create(
    LIBRARY,
    [...steps].map(([method, { program }]) => [method, program]),
    tablesWith(application.stores[0]!.items!),
    settings,
    options,
    (method) =>
      Object.fromEntries(
        steps
          .get(method)!
          .given.map(({ name: argument, amount }) => [
            argument,
            amount.variables.length === 0 ? amount.factor : (variables[argument] ?? 1),
          ]),
      ),
  );
  return {
    ...world,
    request(request: string, drawn: Readonly<Record<string, number>>) {
      variables = drawn;
      const { method } = application.requests.find((each) => each.name === request)!;
      return world.call(application.methods[method]!.name);
    },
  };
}
