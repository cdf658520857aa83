/** These SDKs retry a lost request only if their transport throws one of their own errors, so they never retry bokisim's timeout. */

import { outsideFilesOf, packageOf, positionsOfUser } from "../../../models/system/user-code/source-line.ts";
import type { SourceFiles } from "../../../scenarios/programs/error-handlers/source-files.ts";
import {
  closest,
  isFunction,
  type Syntax,
  textOf,
} from "../../../scenarios/programs/error-handlers/syntax.ts";
import type { LostCall } from "../fakes/timeouts/expected-errors.ts";

interface Sdk {
  readonly name: string;
  /** Matches a package in the stack trace of the fake's call. */
  readonly packages: RegExp;
  /** Matches the name of the fake's method. The SDK may also call other fakes, such as a tool or a credential. */
  readonly method: RegExp;
  /** Source code for the error that the SDK retries. */
  readonly error: string;
}

const SDKS: readonly Sdk[] = [
  {
    name: "The Azure SDK",
    packages: /^@(azure\/core-rest-pipeline|typespec\/ts-http-runtime)$/,
    method: /\.sendRequest$/,
    error: 'new RestError("timeout", { code: "ETIMEDOUT" })',
  },
  {
    name: "The Elasticsearch client",
    packages: /^@elastic\/transport$/,
    method: /./,
    error: 'new errors.ConnectionError("socket hang up")',
  },
  {
    name: "The AI SDK",
    packages: /^ai$/,
    method: /\.do(Generate|Stream|Embed)$/,
    error: 'new APICallError({ message: "timeout", url: "", requestBodyValues: {}, isRetryable: true })',
  },
];

/** Reads only the function around a call, because the same file may configure other clients. */
function disablesRetries(call: Syntax | undefined): boolean {
  const around = call && closest(call, isFunction);
  return around !== undefined && /\b(maxRetries: 0|maxTries: 1)\b/.test(textOf(around));
}

export function sdkRetryWarning(
  { method, service, site }: Omit<LostCall, "error">,
  files: SourceFiles,
): string | undefined {
  const packages = outsideFilesOf(site).flatMap((file) => packageOf(file) ?? []);
  const sdk = SDKS.find(
    (each) => each.method.test(method) && packages.some((name) => each.packages.test(name)),
  );
  if (sdk === undefined) return undefined;
  if (positionsOfUser(site).some((each) => disablesRetries(files.nodeAt(each)))) return undefined;
  return `${sdk.name} retries only its own errors, so it never retried a timeout of ${method}(...). If its retries are enabled, give external("${service}", ...) the option onTimeout() { throw ${sdk.error}; }. Otherwise, onTimeout(error) { throw error; } omits this warning.`;
}
