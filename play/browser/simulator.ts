/** The page's connection to its worker. */

import type { PageData } from "../page-data.ts";
import type { Requests } from "../protocol.ts";

/** A worker that does not reply within this time is in an endless loop, or has a scenario that is too large. */
const REPLY_MILLIS_MAX = 60_000;
const STUCK =
  "The simulator stopped responding. The scenario may be too large for a page; use `bokisim run`.";

export class Simulator {
  private readonly files: PageData["files"];
  private readonly url = URL.createObjectURL(new Blob([document.getElementById("worker")!.textContent]));
  private worker: Worker | undefined;

  constructor(files: PageData["files"]) {
    this.files = files;
  }

  /** Sends a request. The caller must wait for its reply before it sends the next. */
  async call<Name extends keyof Requests>(
    name: Name,
    ...args: Parameters<Requests[Name]>
  ): Promise<ReturnType<Requests[Name]>> {
    if (this.worker === undefined) {
      this.worker = new Worker(this.url);
      await this.exchange(this.worker, "start", [this.files]);
    }
    return (await this.exchange(this.worker, name, args)) as ReturnType<Requests[Name]>;
  }

  /** After any failure, the next request starts a new worker. */
  private exchange(worker: Worker, name: string, args: readonly unknown[]): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const fail = (message: string): void => {
        clearTimeout(timer);
        worker.terminate();
        this.worker = undefined;
        reject(new Error(message));
      };
      const timer = setTimeout(() => fail(STUCK), REPLY_MILLIS_MAX);
      worker.onerror = ({ message }) => fail(message ?? STUCK);
      worker.onmessage = ({ data }: MessageEvent<{ value?: unknown; error?: string }>) => {
        if (data.error !== undefined) return fail(data.error);
        clearTimeout(timer);
        resolve(data.value);
      };
      worker.postMessage({ name, args });
    });
  }
}
