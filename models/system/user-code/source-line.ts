/** Finds the line of a user's code that called into bokisim. */

/** An object with a stack trace. V8 formats the trace when it is first read. */
export interface Site {
  readonly stack?: string | undefined;
}

/** Enough for bokisim's wrappers, and for a few frames of a library between them and the user's code. */
const FRAMES = 9;

export function captureSite(frames = FRAMES): Site {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = frames;
  // The trace stays unformatted until it is read, which saves applying the source maps of a test runner.
  const site = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  return site;
}

const FRAME = /^ +at (?:async )?(?:.*? \()?(file:\/\/)?(.+?)(?:\?[^:\s]*)?:(\d+):(\d+)\)?$/;

export interface Position {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /** Whether `file` is the path of a URL, in which a space is `%20`. */
  readonly isUrl: boolean;
}

function frameOf(frame: string): Position | undefined {
  const [, scheme, file, line, column] = FRAME.exec(frame) ?? [];
  if (file === undefined) return undefined;
  return {
    file: file.replaceAll("\\", "/"),
    line: Number(line),
    column: Number(column),
    isUrl: scheme !== undefined,
  };
}

let ownFolders: readonly string[] | undefined;

/** bokisim's code is in one folder of an installed package, and in several folders of a clone. */
function isOwn(file: string): boolean {
  if (ownFolders === undefined) {
    const own = String(captureSite().stack).split("\n").map(frameOf).find(Boolean)?.file ?? "";
    const [root, rest] = own.split("/models/system/user-code/");
    const folders = ["sim", "models", "scenarios/sandbox", "api", "experiments"].map(
      (each) => `${root}/${each}/`,
    );
    ownFolders = rest === undefined ? [own.replace(/[^/]*$/, "")] : folders;
  }
  return ownFolders.some((folder) => file.startsWith(folder));
}

export const isOfLibrary = (file: string): boolean => file.includes("/node_modules/");
export const packageOf = (file: string): string | undefined =>
  /.*\/node_modules\/((@[^/]+\/)?[^/]+)/.exec(file)?.[1];
export const isOutside = (file: string): boolean => !file.startsWith("node:") && !isOwn(file);
export const isOfUser = (file: string): boolean => isOutside(file) && !isOfLibrary(file);

/** Returns the files of the frames that belong to neither Node.js nor bokisim, innermost first. */
export const outsideFilesOf = ({ stack }: Site): string[] =>
  String(stack)
    .split("\n")
    .flatMap((line) => frameOf(line)?.file ?? [])
    .filter(isOutside);

/** Returns the frames of a stack trace from the innermost one in the user's code, or none if there is none. */
export function framesOfUser({ stack }: Site): string[] {
  const lines = String(stack).split("\n");
  const first = lines.map(frameOf).findIndex((frame) => frame !== undefined && isOfUser(frame.file));
  return first < 0 ? [] : lines.slice(first);
}

/** Returns the position of each frame in the user's code, innermost first. */
export const positionsOfUser = ({ stack }: Site): Position[] =>
  String(stack)
    .split("\n")
    .map(frameOf)
    .flatMap((frame) => (frame !== undefined && isOfUser(frame.file) ? frame : []));

/** Returns the file and the line of each frame in the user's code, innermost first. */
export const placesOfUser = (site: Site): string[] =>
  positionsOfUser(site).map(({ file, line }) => `${file}:${line}`);

/** Returns a place such as `order.ts:12`. Directories are omitted, because they differ between machines. */
export function sourceLineOf(site: Site): string | undefined {
  const frame = frameOf(framesOfUser(site)[0] ?? "");
  return frame && `${frame.file.split("/").at(-1)}:${frame.line}`;
}

/** Makes an error point at the user's line in a stack trace, if it has one. */
export function atSite<Thrown extends Error>(error: Thrown, site: Site): Thrown {
  const frames = framesOfUser(site);
  if (frames.length > 0) error.stack = [`${error.name}: ${error.message}`, ...frames].join("\n");
  return error;
}
