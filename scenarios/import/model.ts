/** The application that traces describe: named functions, methods with their steps, stores, queues and requests. */

import { HTTP_VERB } from "./conventions.ts";
import type { Call, Execution, RecordedRequest } from "./executions.ts";
import { findMethods, type Method } from "./methods.ts";
import { capitalized, dashed, Namespace, underscored } from "./names.ts";
import type { Recording } from "./recording.ts";
import { isStateMachine } from "./span.ts";
import { type CallKey, inferSteps, type Step } from "./steps.ts";

export interface InferredMethod {
  readonly name: string;
  readonly recorded: Method;
  /** The executions that `steps` describe. Those that a callee's failure cut short are left out. */
  readonly successes: readonly Execution[];
  readonly steps: readonly Step[];
  /** The executions in which a request's failure began, and their steps. */
  readonly failures: readonly Execution[];
  readonly failureSteps: readonly Step[];
  /** Whether the method runs only for callers that then fail. */
  readonly precedesFailure: boolean;
}

export interface InferredFunction {
  readonly name: string;
  readonly service: string;
  /** The language that the tracer reports, or an empty string. */
  readonly language: string;
  /** Step Functions runs a state machine, so its time needs none of the application's resources. */
  readonly isStateMachine: boolean;
  readonly methods: readonly InferredMethod[];
}

export interface InferredRequest {
  readonly name: string;
  /** The qualified name of the method that the client calls. */
  readonly method: string;
  readonly traces: readonly RecordedRequest[];
}

export interface InferredApplication {
  readonly traces: number;
  readonly functions: readonly InferredFunction[];
  /** The names of the stores, by their recorded names. */
  readonly stores: ReadonlyMap<string, string>;
  readonly queues: readonly { readonly name: string; readonly steps: readonly Step[] }[];
  /** In descending order of frequency. */
  readonly requests: readonly InferredRequest[];
  /** Returns the qualified method, the store, the queue or the untraced service that a call goes to. */
  readonly targetOf: (call: Call) => string;
}

export function inferApplication({
  requests: recorded,
  failures: roles,
  tallies,
}: Recording): InferredApplication {
  const methods = findMethods(recorded, roles, tallies);
  const qualified = new Map<Method, string>();
  const functionNames = new Namespace("service");
  const services = [...Map.groupBy(methods.all, ({ service }) => service)].map(([service, own]) => {
    const name = functionNames.claim(dashed(service));
    const methodNames = new Namespace("Method");
    const short = shortNames(own.map(({ operation }) => operation));
    for (const [i, method] of own.entries())
      qualified.set(method, `${name}.${methodNames.claim(capitalized(short[i]!))}`);
    return { name, service, own };
  });

  const calls = methods.all.flatMap(({ executions }) => executions.flatMap((each) => each.calls));
  const publishes = calls.filter((call) => call.kind === "publish");
  const stores = namesOf(
    calls.flatMap((call) => (call.kind === "store" ? [call.store] : [])),
    "store",
  );
  const queues = namesOf(
    publishes.map(({ queue }) => queue),
    "queue",
  );
  function targetOf(call: Call): string {
    if ("callee" in call) return qualified.get(methods.of.get(call.callee)!)!;
    if (call.kind === "external") return call.peer;
    return call.kind === "store" ? stores.get(call.store)! : queues.get(call.queue)!;
  }
  const keyOf: CallKey = (call) => `${call.kind} ${targetOf(call)} ${mannerOf(call)}`;
  const stepsOf = (executions: readonly Execution[]): Step[] =>
    inferSteps(
      executions.map((each) => each.calls),
      keyOf,
    );
  function inferMethod(method: Method, name: string): InferredMethod {
    const { executions } = method;
    const successes = executions.filter((each) => !roles.has(each) || roles.get(each) === "below");
    const failures = executions.filter((each) => roles.get(each) === "origin" || successes.length === 0);
    return {
      name,
      recorded: method,
      successes,
      steps: stepsOf(successes),
      failures,
      failureSteps: stepsOf(failures),
      precedesFailure: executions.every((each) => roles.get(each) === "below"),
    };
  }

  const entries = [...Map.groupBy(recorded, ({ entry }) => methods.of.get(entry)!)].sort(
    ([, a], [, b]) => b.length - a.length,
  );
  const requestNames = namesOfRequests(shortNames(entries.map(([{ operation }]) => operation)));
  return {
    traces: recorded.length,
    functions: services.map(({ name, service, own }) => ({
      name,
      service,
      language: own.flatMap(({ executions }) => executions).find(({ language }) => language)?.language ?? "",
      isStateMachine: own.every(({ executions }) => executions.every(({ top }) => isStateMachine(top.span))),
      methods: own.map((method) => inferMethod(method, qualified.get(method)!.slice(name.length + 1))),
    })),
    stores,
    queues: [...Map.groupBy(publishes, targetOf)].map(([name, messages]) => ({
      name,
      steps: inferSteps(
        // The consumers of one message are independent of each other, so their calls form one parallel stage.
        messages.map(({ consumers }) =>
          consumers.map((callee): Call => ({ kind: "call", start: 0, end: 1, callee })),
        ),
        keyOf,
      ),
    })),
    requests: entries.map(([method, own], i) => ({
      name: requestNames[i]!,
      method: qualified.get(method)!,
      traces: own,
    })),
    targetOf,
  };
}

/** Distinguishes the calls to one target that need different steps. */
function mannerOf(call: Call): string | boolean {
  if (call.kind === "store") return call.command;
  return call.kind === "external" ? call.cause : call.kind === "publish" && call.isBackground;
}

const RPC_NAME = /^(?:rpc:(?:.*\.)?|\/?(?:\w+\.)+(?=\w+\/\w+$))([^./]+)\/([^/]+)$/;

/** `shop.v1.Cart/AddItem` becomes `AddItem`, or `Cart AddItem` if another RPC service has that method too. */
function shortNames(operations: readonly string[]): string[] {
  const methodOf = (operation: string): string => operation.replace(RPC_NAME, "$2");
  const alike = Map.groupBy([...new Set(operations)], methodOf);
  return operations.map((operation) =>
    operation.replace(RPC_NAME, alike.get(methodOf(operation))!.length > 1 ? "$1 $2" : "$2"),
  );
}

function namesOf(recorded: readonly string[], prefix: string): Map<string, string> {
  const names = new Namespace(prefix);
  return new Map([...new Set(recorded)].map((each) => [each, names.claim(dashed(each))]));
}

/** A request is named after its path, and keeps its HTTP verb only if the path alone would be ambiguous. */
function namesOfRequests(operations: readonly string[]): string[] {
  const names = new Namespace("request");
  const paths = operations.map((operation) => underscored(operation.replace(HTTP_VERB, "")));
  return paths.map((path, i) => {
    const isClear = path !== "" && paths.indexOf(path) === paths.lastIndexOf(path);
    return names.claim(
      isClear ? path : underscored(operations[i]!.replace(HTTP_VERB, (verb) => verb.toLowerCase())),
    );
  });
}

/** Returns the steps and all steps that are nested in them. */
export const flatSteps = (steps: readonly Step[]): Step[] =>
  steps.flatMap((step) => {
    if (step.kind === "call") return [step];
    if (step.kind === "parallel") return [step, ...step.lanes.flatMap((lane) => flatSteps(lane.steps))];
    return [step, ...flatSteps(step.steps), ...(step.kind === "branch" ? flatSteps(step.otherwise) : [])];
  });

export const hasParallelSteps = ({ methods }: InferredFunction): boolean =>
  methods.some(({ steps, failureSteps }) =>
    flatSteps([...steps, ...failureSteps]).some(({ kind }) => kind === "parallel"),
  );
