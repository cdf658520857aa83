/**
 * A server that acknowledges a write at once, then caches it on its disk and copies it to a backup. The backup
 * passes the copy on to an archive, so that no reply shares a network interface with the large messages.
 */

import { type Address, type Machine, SECOND } from "../../../api/kernel.ts";
import { ask, count, defineSystem, ok, replyTo, time, unknown } from "../../../api/system.ts";

interface Config {
  readonly backup: Address;
  readonly diskBytes: number;
}

type Message = { readonly kind: "write" | "done" } | { readonly kind: "copy"; readonly bytes: number };

const server: Machine<Config, Config & { next: number }, Message> = {
  start: (config) => ({ ...config, next: 0 }),
  receive(state, from, message, out) {
    out.send(from, replyTo(message, { kind: "done" }));
    out.put("records", state.next++, true, state.diskBytes);
    out.send(state.backup, { kind: "copy", bytes: 0 });
  },
  timeout() {},
};

type BackupConfig = { readonly archive: Address; readonly copyBytes: number };

const backup: Machine<BackupConfig, BackupConfig, Message> = {
  start: (config) => config,
  receive(state, _from, _message, out) {
    out.send(state.archive, { kind: "copy", bytes: state.copyBytes });
  },
  timeout() {},
};

const archive: Machine<object, object, Message> = { start: () => ({}), receive() {}, timeout() {} };

export default defineSystem({
  name: "write-behind",
  summary: "Acknowledges writes before it does their work",
  settings: {
    diskBytes: count(0, "The bytes that a write puts on the disk.", { min: 0, max: 1e9 }),
    copyBytes: count(0, "The bytes that a write sends to the archive.", { min: 0, max: 1e9 }),
    applyTime: time(0, "The CPU time of a write on the backup."),
  },
  build({ settings: { diskBytes, copyBytes, applyTime }, add }) {
    const address = add("backup", {
      machine: backup,
      config: { archive: add("archive", { machine: archive, config: {} }), copyBytes },
      costs: { receiveNanos: () => applyTime, sendNanos: () => 0 },
    });
    return add("server", {
      machine: server,
      config: { backup: address, diskBytes },
      hasDisk: true,
    });
  },
  operations: {
    write: {
      description: "Writes a record.",
      *run({ topology }) {
        return (yield* ask(topology, { kind: "write" }, 60 * SECOND)) === undefined ? unknown() : ok();
      },
    },
  },
});
