/** The file of `bokisim run --history`: looked at before the run, so that a wrong path costs no time, and written after it. */

import { open, realpath } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { targetOf, writeWhole } from "../../../scenarios/format/files/atomic-write.ts";
import { InputError } from "../../../scenarios/format/input-error.ts";
import { overwritesAny, tryWriting } from "../../output.ts";

export interface HistoryFile {
  readonly take: (lines: readonly string[]) => void;
  /** Writes what was taken; nothing, if the run came to no end. */
  readonly close: () => Promise<void>;
}

/** So many lines are written at a time: a history of millions is longer than a string can be. */
const LINES_AT_A_TIME = 10_000;

const REASONS: Readonly<Record<string, string>> = {
  ENOENT: "there is no such directory",
  EISDIR: "it is a directory",
};

/** What `bokisim run` writes to the directory of its report. */
const OF_REPORT = /^(result\.json|report\.html|operations\.(csv|parquet)|trace\.\w+\.json)$/;
const PICTURE = /\.(svg|png)$/;

/** The files of the run itself, which a slip in the command line would replace, or be replaced by. */
export interface OtherFiles {
  readonly scenario?: string | undefined;
  /** Applications and programs. */
  readonly reads?: readonly string[] | undefined;
  /** The directory of the report, where one is written. */
  readonly report?: string | undefined;
}

export async function openHistory(
  file: string,
  { scenario, reads = [], report }: OtherFiles = {},
): Promise<HistoryFile> {
  const refuse = ({ code = "", message }: NodeJS.ErrnoException): never => {
    throw new InputError(`--history: cannot write ${file}: ${REASONS[code] ?? message}`);
  };
  const target = await targetOf(file).catch(refuse);
  const refuseOther = (what: string): never => {
    throw new InputError(`--history: ${file} is ${what}; name another file`);
  };
  if (scenario !== undefined && (await overwritesAny([scenario], target))) refuseOther("the scenario itself");
  if (await overwritesAny(reads, target)) refuseOther("what the scenario runs");
  if (report !== undefined && target.isReplaced && (await isOfReport(target.file, report)))
    refuseOther("a file of the report");
  if (target.isReplaced && (await isOtherData(target.file))) refuseOther("what another command has written");
  if (target.isReplaced) await tryWriting(dirname(target.file)).catch(refuse);
  let taken: readonly string[] | undefined;
  return {
    take(lines) {
      taken = lines;
    },
    async close() {
      if (taken !== undefined) await writeWhole(file, partsOf(taken)).catch(refuse);
    },
  };
}

/** A result, or the journal of a sweep, which may be the work of days. They say at their beginning what they are. */
async function isOtherData(file: string): Promise<boolean> {
  const handle = await open(file).catch(() => undefined);
  if (handle === undefined) return false;
  try {
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(BEGINNING_BYTES));
    return /^\s*\{\s*"format":\s*"bokisim-/.test(buffer.toString("latin1", 0, bytesRead));
  } finally {
    await handle.close();
  }
}
const BEGINNING_BYTES = 100;

async function isOfReport(file: string, report: string): Promise<boolean> {
  const place = await realpath(dirname(file));
  const placeOf = (directory: string) => realpath(directory).catch(() => undefined);
  return place === (await placeOf(report))
    ? OF_REPORT.test(basename(file))
    : place === (await placeOf(join(report, "charts"))) && PICTURE.test(file);
}

function* partsOf(lines: readonly string[]): Generator<string> {
  for (let from = 0; from < lines.length; from += LINES_AT_A_TIME) {
    yield `${lines.slice(from, from + LINES_AT_A_TIME).join("\n")}\n`;
  }
}
