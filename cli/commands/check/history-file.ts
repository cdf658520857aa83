/**
 * The output file of `bokisim run --history`. The path is validated before the run, so that a bad path fails
 * early, and the file is written after the run.
 */

import { open, realpath } from "node:fs/promises";
import { basename, dirname, extname, join } from "node:path";
import { targetOf, writeAtomically } from "../../../scenarios/format/files/atomic-write.ts";
import { InputError } from "../../../scenarios/format/input-error.ts";
import { overwritesAny, tryWriting } from "../../output.ts";

export interface HistoryFile {
  /** The path for a second history, such as `h.calls.jsonl` for `h.jsonl`. A pipe or a device has none. */
  readonly callsFile: string | undefined;
  readonly take: (lines: readonly string[]) => void;
  /** Writes the lines passed to `take`. Writes nothing if the run did not finish. */
  readonly close: () => Promise<void>;
}

/**
 * The file is written in batches, because a history of millions of operations exceeds the maximum string
 * length.
 */
const LINES_AT_A_TIME = 10_000;

const REASONS: Readonly<Record<string, string>> = {
  ENOENT: "there is no such directory",
  EISDIR: "it is a directory",
};

/** The files that `bokisim run` writes to its report directory. */
const REPORT_FILE = /^(result\.json|report\.html|operations\.(csv|parquet)|trace\.\w+\.json)$/;
const PICTURE = /\.(svg|png)$/;

/** The run's other input and output files. The history must not overwrite them, or be overwritten by them. */
export interface OtherFiles {
  readonly scenario?: string | undefined;
  /** Application files and modules that the scenario loads. */
  readonly reads?: readonly string[] | undefined;
  /** The report directory, if a report is written. */
  readonly report?: string | undefined;
}

export async function openHistory(
  file: string,
  { scenario, reads = [], report }: OtherFiles = {},
): Promise<HistoryFile> {
  const reject = ({ code = "", message }: NodeJS.ErrnoException): never => {
    throw new InputError(`--history: cannot write ${file}: ${REASONS[code] ?? message}`);
  };
  const target = await targetOf(file).catch(reject);
  const rejectOther = (what: string): never => {
    throw new InputError(`--history: ${file} is ${what}; choose another file`);
  };
  if (scenario !== undefined && (await overwritesAny([scenario], target))) rejectOther("the scenario itself");
  if (await overwritesAny(reads, target)) rejectOther("a file that the scenario loads");
  if (report !== undefined && target.isReplaced && (await isReportFile(target.file, report)))
    rejectOther("part of the run's report");
  if (target.isReplaced && (await isOtherData(target.file)))
    rejectOther("the output of another bokisim command");
  if (target.isReplaced) await tryWriting(dirname(target.file)).catch(reject);
  let taken: readonly string[] | undefined;
  // A link such as /dev/stdout may be in a directory that is not meant for files.
  const path = basename(target.file) === basename(file) ? file : target.file;
  const extension = extname(path);
  return {
    callsFile: target.isReplaced
      ? `${path.slice(0, path.length - extension.length)}.calls${extension}`
      : undefined,
    take(lines) {
      taken = lines;
    },
    async close() {
      if (taken !== undefined) await writeAtomically(file, partsOf(taken)).catch(reject);
    },
  };
}

/**
 * Whether the file is a result or a sweep journal, which may hold days of work. Both start with a `format`
 * field.
 */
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

async function isReportFile(file: string, report: string): Promise<boolean> {
  const place = await realpath(dirname(file));
  const placeOf = (directory: string) => realpath(directory).catch(() => undefined);
  return place === (await placeOf(report))
    ? REPORT_FILE.test(basename(file))
    : place === (await placeOf(join(report, "charts"))) && PICTURE.test(file);
}

function* partsOf(lines: readonly string[]): Generator<string> {
  for (let from = 0; from < lines.length; from += LINES_AT_A_TIME) {
    yield `${lines.slice(from, from + LINES_AT_A_TIME).join("\n")}\n`;
  }
}
