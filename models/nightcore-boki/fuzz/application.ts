/** Compiles a case to an application and its clients. */

import type { Amount, Application, MethodSpec, Names } from "../../applications/application.ts";
import type { ClientsConfig } from "../../applications/deployment.ts";
import { addRestarter } from "../../applications/hosting/restarter.ts";
import type { WorkflowSettings } from "../../functions/workflow-settings.ts";
import { FUZZ_WORKFLOWS } from "../../libraries/workflows/fuzz-workflows.ts";
import { clientsOf } from "../../nightcore/fuzz/case.ts";
import { type CombinedCase, flattened } from "./case.ts";
import { INTERPRETER, STORE, VARIABLES } from "./programs.ts";

const fixed = (factor: number): Amount => ({ factor, variables: [] });

/** Every method has a function of its own, because a workflow holds its worker while it waits for a callee. */
export function applicationOf(
  subject: CombinedCase,
  { library, restartEveryNanos }: WorkflowSettings,
): { readonly application: Application; readonly clients: readonly ClientsConfig[] } {
  const operations = subject.requests.flatMap((load) => flattened(load.operations));
  const named = new Set(operations.flatMap((each) => ("method" in each ? each.method : [])));
  const workflows = named.size > 0 ? Object.keys(FUZZ_WORKFLOWS) : [];
  const functions = [
    ...subject.functions.map((each) => ({ ...each, program: INTERPRETER })),
    // The workers of callees start on demand, because a case uses only some of the workflows.
    ...workflows.map((name) => ({
      name,
      ...subject.workflowFunctions,
      minWorkers: named.has(name) ? (subject.workflowFunctions.minWorkers ?? 0) : 0,
      outputBytes: 0,
      program: name,
    })),
  ];
  const names: Names = {
    methods: Object.fromEntries(functions.map(({ name }, i) => [name, i])),
    stores: { [STORE]: { number: 0, kind: "dynamodb" } },
    queues: {},
  };
  const application: Application = {
    name: "case",
    functions: functions.map(({ name, language, minWorkers, maxWorkers }) => ({
      name,
      language,
      minWorkers,
      maxWorkers,
    })),
    methods: functions.map(
      ({ name, program, outputBytes }, fn): MethodSpec => ({
        name,
        fn,
        code: [{ op: "program", program, method: name, given: [], names }, { op: "end" }],
        outputBytes: fixed(outputBytes),
      }),
    ),
    stores: [{ name: STORE, kind: "dynamodb", machine: "stores" }],
    queues: [],
    variables: Object.keys(VARIABLES),
    requests: subject.requests.map(({ inputBytes, logBook }, load) => ({
      name: `load ${load}`,
      entry: "direct",
      draws: [
        { variable: VARIABLES.load, value: { kind: "constant", value: load } },
        { variable: VARIABLES.logBook, value: { kind: "constant", value: logBook } },
      ],
      code: [{ op: "end" }],
      method: 0,
      inputBytes: fixed(inputBytes),
    })),
    logBook: { factor: 1, variables: [VARIABLES.logBook] },
    mix: subject.requests.map(() => 1),
  };
  const clients = clientsOf(subject);
  return workflows.length === 0 || library === "unsafe" || restartEveryNanos === 0
    ? { application, clients }
    : addRestarter(application, clients, restartEveryNanos);
}
