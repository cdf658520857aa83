/**
 * The core's stand-in for an engine: a source of records. It sends all its records of a view as soon as it
 * installs that view, and the network delays each of them independently. It has no workers and no index, and
 * it ignores the metalog and the index data that it receives.
 */

import type { Effects, Machine } from "../../../sim/machine.ts";
import { join } from "../protocol/identifiers.ts";
import type { BokiMessage, NodeConfig } from "../protocol/messages.ts";
import { logspaceOfLogBook, type View } from "../protocol/view.ts";
import { handleZooKeeper, openSession, ping, type ZooKeeperSession } from "../protocol/zookeeper-session.ts";
import type { CoreSettings } from "./settings.ts";

export interface RecordSourceConfig extends NodeConfig, Pick<CoreSettings, "records" | "laterRecords"> {}

export interface RecordSourceState {
  readonly config: RecordSourceConfig;
  readonly session: ZooKeeperSession;
  view: View | undefined;
}

const LOG_BOOK = 1;

export const recordSource: Machine<RecordSourceConfig, RecordSourceState, BokiMessage> = {
  start(config, out) {
    const session = openSession({ ...config, role: "engine", topics: ["node", "view"] }, out);
    return { config, session, view: undefined };
  },

  receive(state, _from, message, out) {
    if (message.kind !== "zkEvents") return;
    handleZooKeeper(
      state.session,
      message,
      (event) => {
        if (event.topic !== "view" || event.phase !== "new") return;
        state.view = event.view;
        replicate(state, out);
      },
      out,
    );
  },

  /** The ping timer also retransmits the records. */
  timeout(state, _timer, out) {
    ping(state.session, out);
    replicate(state, out);
  },
};

/** Returns the number of records that each engine appends in a view. */
export const recordsIn = (
  { viewId }: View,
  { records, laterRecords }: Pick<CoreSettings, "records" | "laterRecords">,
): number => (viewId === 0 ? records : laterRecords);

function replicate({ config, session, view }: RecordSourceState, out: Effects<BokiMessage>): void {
  if (view === undefined) return;
  const logspace = logspaceOfLogBook(view, LOG_BOOK);
  for (let counter = 0; counter < recordsIn(view, config); counter++) {
    // A localid is unique only within its log, so the payload names the log.
    const localid = join(config.id, counter);
    const record = { localid, logBook: LOG_BOOK, tags: [], dataBytes: 0, data: logspace };
    for (const storage of view.storages)
      out.send(session.directory!.storage[storage]!, { kind: "replicate", logspace, record });
  }
}
