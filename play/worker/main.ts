/** The entry point of the page's worker, which runs the simulator. */

/// <reference lib="dom" />

import { describeError } from "#describe-error";
import type { PageData } from "../page-data.ts";
import type { Requests } from "../protocol.ts";
import { useFiles } from "./files.ts";
import { loadPrograms } from "./programs.ts";
import { createSession } from "./session.ts";

const requests = {
  ...createSession(),
  start(files: PageData["files"]): void {
    useFiles(files);
    loadPrograms();
  },
};

self.onmessage = ({ data: { name, args } }: MessageEvent<{ name: keyof Requests; args: never[] }>) => {
  try {
    postMessage({ value: (requests[name] as (...args: never[]) => unknown)(...args) });
  } catch (error) {
    postMessage({ error: describeError(error) });
  }
};
