/** Adds a function of the platform to an application, with the clients that call it periodically. */

import type { Application, FunctionSpec, MethodSpec } from "../application.ts";
import type { ClientsConfig } from "../deployment.ts";

export interface CalledApplication {
  readonly application: Application;
  readonly clients: readonly ClientsConfig[];
}

interface BackgroundFunction extends Pick<FunctionSpec, "name" | "hidesReads"> {
  readonly program: string;
  /** The operation that measures its calls. */
  readonly operation: string;
  readonly callers: readonly ClientsConfig[];
}

const NO_BYTES = { factor: 0, variables: [] };

/** The application must have at least one program step. */
export function addBackgroundFunction(
  { application, clients }: CalledApplication,
  { name, program, operation, callers, ...spec }: BackgroundFunction,
): CalledApplication {
  const { functions, methods } = application;
  // All program steps share one name table.
  const { names } = methods.flatMap(({ code }) => code).find((step) => step.op === "program")!;
  const method: MethodSpec = {
    name: `${name}.Run`,
    fn: functions.length,
    code: [{ op: "program", program, method: `${name}.Run`, given: [], names }, { op: "end" }],
    outputBytes: NO_BYTES,
  };
  const own = { name: operation, entry: "direct", draws: [], code: [], inputBytes: NO_BYTES } as const;
  return {
    application: {
      ...application,
      functions: [
        ...functions,
        { ...spec, name, language: "go", minWorkers: callers.length, maxWorkers: callers.length },
      ],
      methods: [...methods, method],
    },
    clients: [...clients, ...callers.map((each) => ({ ...each, own: { ...own, method: methods.length } }))],
  };
}
