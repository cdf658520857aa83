/** Explains real I/O of simulated code, with its source line and the package that has started it. */

import type { Scope } from "../../models/async/scope.ts";
import {
  captureSite,
  isOfUser,
  outsideFilesOf,
  packageOf,
  type Site,
} from "../../models/system/user-code/source-line.ts";
import type { AnyFunction } from "./patches.ts";

/** Node's own frames come before the user's. */
export const FRAMES = 50;

const IO_REMEDY = "use the operations of bokisim, or a fake";
/** These packages start I/O although a test expects none from them. */
const IO_REMEDIES: readonly (readonly [packages: RegExp, remedy: string])[] = [
  [
    /^(msw|nock|@mswjs\/)/,
    "msw and nock intercept requests at a socket, so wrap an async function in external(...), and use that as fetch. With msw, it can return getResponse(handlers, new Request(url, init))",
  ],
  [/^@sentry\//, "omit Sentry.init in tests, or give it the option defaultIntegrations: false"],
  [/^(pino|sonic-boom)$/, "let the logger write to the standard output, or give its destination sync: true"],
];

/** While a stream of Node.js opens its file, the stack trace with which code has created that stream. */
let streamSite: Site | undefined;

/** A stream opens its file in a later tick, whose stack trace has only Node's own frames. */
export function withStreamSite(callback: AnyFunction): AnyFunction {
  if (callback?.name !== "constructNT") return callback;
  const site = captureSite(FRAMES);
  return (...given) => {
    streamSite = site;
    try {
      return callback(...given);
    } finally {
      streamSite = undefined;
    }
  };
}

export function reportIo(scope: Scope, what: string): void {
  const site = streamSite ?? captureSite(FRAMES);
  const files = outsideFilesOf(site);
  const end = files.findIndex(isOfUser);
  const packages = files.slice(0, end < 0 ? undefined : end).flatMap((file) => packageOf(file) ?? []);
  const remedy = IO_REMEDIES.find(([pattern]) => packages.some((each) => pattern.test(each)))?.[1];
  const where = packages.length === 0 ? "" : ` in the package ${packages.at(-1)}`;
  scope.misuse(
    `starts real I/O (${what})${where}, which a simulation cannot wait for or repeat; ${remedy ?? IO_REMEDY}`,
    site,
  );
}
