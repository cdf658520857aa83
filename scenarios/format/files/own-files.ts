/**
 * Decides whether bokisim wrote a file, and so may replace or delete it (docs/reference/reports.md, "Your own
 * files").
 *
 * The answer depends on the file's name and content, not on a list of written files. It therefore also holds
 * for the output of earlier releases, for copied directories, and after a crash or concurrent commands.
 */

import { createHash } from "node:crypto";
import { lstat, open, readFile, rm, stat } from "node:fs/promises";
import { basename } from "node:path";
import { InputError } from "../input-error.ts";
import { type Content, writeAtomically } from "./atomic-write.ts";
import { type Excerpt, hasSignature, isUnmarkedPng } from "./signatures.ts";

/** A signature lies within this many bytes of a file's start or end. A result can have gigabytes. */
const EXCERPT_BYTES = 65_536;

/** Pages and SVG images carry a checksum, because users edit them by hand. */
const CHECKSUMMED = /\.(html|svg)$/;
const CHECKSUM = /<!-- bokisim checksum ([0-9a-f]{16}) -->/;

/** Ignores line endings, which git may convert. */
const checksumOf = (text: string): string =>
  createHash("sha256").update(text.replaceAll("\r", "")).digest("hex").slice(0, 16);

/** Adds the checksum to a page or an SVG image, before its last tag. Returns other content unchanged. */
export function withChecksum(path: string, content: Content): Content {
  if (!CHECKSUMMED.test(path) || typeof content !== "string") return content;
  const at = content.lastIndexOf("</");
  if (at < 0) return content;
  return `${content.slice(0, at)}<!-- bokisim checksum ${checksumOf(content)} -->${content.slice(at)}`;
}

/** Returns an excerpt of the file if bokisim wrote it. Follows symbolic links. */
export async function ownFile(path: string): Promise<Excerpt | undefined> {
  // A file that cannot be read cannot be recognised either.
  const file = await excerptOf(path).catch(() => undefined);
  if (file === undefined) return undefined;
  if (path.endsWith(".png") && isUnmarkedPng(file))
    return (await ownFile(path.replace(/png$/, "svg"))) === undefined ? undefined : file;
  if (!hasSignature(file)) return undefined;
  if (!CHECKSUMMED.test(path)) return file;
  const text = await readFile(path, "utf8").catch(() => "");
  const [comment, checksum] = CHECKSUM.exec(text) ?? [];
  // The files of earlier releases have no checksum.
  return comment === undefined || checksum === checksumOf(text.replace(comment, "")) ? file : undefined;
}

async function excerptOf(path: string): Promise<Excerpt | undefined> {
  // Opening a pipe would block.
  if (!(await stat(path)).isFile()) return undefined;
  const handle = await open(path);
  try {
    const { size: bytes } = await handle.stat();
    const textAt = async (position: number): Promise<string> => {
      const { buffer, bytesRead } = await handle.read(
        Buffer.alloc(EXCERPT_BYTES),
        0,
        EXCERPT_BYTES,
        position,
      );
      return buffer.toString("latin1", 0, bytesRead);
    };
    const [start, end] = [await textAt(0), await textAt(Math.max(0, bytes - EXCERPT_BYTES))];
    return { name: basename(path), start, end, bytes };
  } finally {
    await handle.close();
  }
}

/** Whether writing to the path would destroy a file that bokisim did not write. */
export async function isUsersFile(path: string): Promise<boolean> {
  const before = await stat(path).catch(() => undefined);
  // A device or a pipe has no content to lose, and writing to a directory fails. Nor has an empty file, such as the one
  // that `>` or `tee` creates for this command's output.
  if (before?.isFile() !== true || before.size === 0 || (await ownFile(path)) !== undefined) return false;
  // A concurrent command may have removed or replaced its file in the meantime.
  const after = await stat(path).catch(() => undefined);
  return after?.ino === before.ino && after.mtimeMs === before.mtimeMs ? true : isUsersFile(path);
}

/** Throws `InputError` if any of the paths holds a file that bokisim did not write. */
export async function expectNoUsersFiles(
  paths: readonly string[],
  alternative = "choose another output directory",
): Promise<void> {
  const found: string[] = [];
  for (const path of paths) if (await isUsersFile(path)) found.push(path);
  if (found.length === 0) return;
  const [subject, object] = found.length === 1 ? ["it was", "the file"] : ["they were", "the files"];
  throw new InputError(
    `cannot overwrite ${found.join(", ")}: ${subject} not written by bokisim, or edited afterwards. Move ${object}, or ${alternative}.`,
  );
}

/** Writes a file, or throws `InputError` if a file of the user is in the way. */
export async function writeOwnFile(path: string, content: Content): Promise<void> {
  await expectNoUsersFiles([path]);
  await writeAtomically(path, withChecksum(path, content));
}

/** Removes a file if bokisim wrote it, unless the user has made it a symbolic link or read-only. */
export async function removeOwnFile(path: string): Promise<void> {
  const found = await lstat(path).catch(() => undefined);
  if (found?.isFile() && (found.mode & 0o200) !== 0 && (await ownFile(path)) !== undefined)
    await rm(path, { force: true });
}
