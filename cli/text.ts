/** Reading what the user names. */

import { readTextFile, readTextStream } from "../scenarios/format/files/text-file.ts";

/** `file`: "-" for standard input. */
export async function readInput(file: string): Promise<string> {
  return file === "-" ? readTextStream(process.stdin, "standard input") : readTextFile(file);
}
