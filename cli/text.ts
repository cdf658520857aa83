/** Reads input files. */

import { readTextFile, readTextStream } from "../scenarios/format/files/text-file.ts";

/** Reads a text file. "-" means standard input. */
export async function readInput(file: string): Promise<string> {
  return file === "-" ? readTextStream(process.stdin, "standard input") : readTextFile(file);
}
