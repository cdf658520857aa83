/**
 * Test clients for BokiStore. They execute a list of actions given as plain data, and record what they
 * observe for the checker.
 */

import { checkTail } from "../../boki/client/log-api.ts";
import { TAG_ALL } from "../../boki/protocol/identifiers.ts";
import { appending, passOn } from "../../functions/observe.ts";
import type { FunctionSteps as Steps } from "../../functions/requests.ts";
import type { Change, Document } from "../../stores/documents.ts";
import type { ObjectObservation } from "./checks.ts";
import { type Objects, openObjects, type Snapshot } from "./objects.ts";
import type { CachedState } from "./records.ts";
import type { ObjectsOptions } from "./replay.ts";

export const OBJECTS = ["a", "b", "c"] as const;
const LIMIT = 3;

export type Action =
  /**
   * A transaction: reads `reads`, runs the `meanwhile` actions outside the transaction, then writes `writes`
   * and commits.
   */
  | {
      readonly does: "change";
      readonly writes: readonly string[];
      readonly reads: readonly string[];
      readonly meanwhile: readonly Action[];
    }
  | { readonly does: "push"; readonly object: string }
  | { readonly does: "look"; readonly reads: readonly string[] }
  | { readonly does: "add" | "keep" };

/** State shared by the clients: the next unique write ID, and all observations so far. */
export interface ObservationLog {
  next: number;
  readonly seen: ObjectObservation[];
}

/** Returns the changes that push an ID onto an object's `ids` array, creating the array if needed. */
const pushed = (value: number, limit?: number): readonly Change[] => [
  { change: "makeArray", path: "ids" },
  { change: "push", path: "ids", value, ...(limit === undefined ? {} : { limit }) },
];

export function* act(
  actions: readonly Action[],
  options: ObjectsOptions,
  witness: ObservationLog,
): Steps<void> {
  for (const action of actions) yield* watched(actOnce(action, options, witness), witness);
}

function* actOnce(action: Action, options: ObjectsOptions, witness: ObservationLog): Steps<void> {
  const { seen } = witness;
  const objects = openObjects(options);
  switch (action.does) {
    case "push":
      yield* objects.write(action.object, ...pushed(witness.next++));
      return;
    case "keep":
      yield* objects.write("kept", ...pushed(witness.next++, LIMIT));
      return;
    case "add": {
      const added = yield* appending(objects.write("counter", { change: "add", path: "n", by: 1 }));
      seen.push({ kind: "added", seqnum: added.seqnum, found: added.result[0] });
      return;
    }
    case "look":
      seen.push({
        kind: "read",
        begun: undefined,
        documents: yield* readAll(yield* objects.snapshot(), action.reads),
      });
      return;
    case "change": {
      const { writes, reads, meanwhile } = action;
      const { result: transaction, seqnum: begun } = yield* appending(objects.begin());
      const documents = yield* readAll(transaction, reads);
      seen.push({ kind: "read", begun, documents });
      yield* act(meanwhile, options, witness);
      for (const object of writes) transaction.write(object, ...pushed(witness.next++));
      seen.push({ kind: "ended", begun, committed: yield* transaction.commit() });
    }
  }
}

function* readAll(objects: Snapshot, names: readonly string[]): Steps<Record<string, Document>> {
  const documents: Record<string, Document> = {};
  for (const name of names) documents[name] = yield* objects.get(name);
  return documents;
}

/** Runs `steps`, and records every write of aux data. */
const watched = <Result>(steps: Steps<Result>, { seen }: ObservationLog): Steps<Result> =>
  passOn(steps, (request) => {
    if (request.op !== "setAuxData") return;
    const cached = request.aux.value as CachedState;
    const views = Object.fromEntries(cached.views.map(({ object, document }) => [object, document]));
    seen.push({ kind: "attached", seqnum: request.seqnum, attached: { committed: cached.committed, views } });
  });

/** The calls that `Action` leaves out. Each variation writes or reads `object`, and records what it sees. */
export const VARIATIONS: readonly ((
  objects: Objects,
  object: string,
  witness: ObservationLog,
) => Steps<void>)[] = [
  function* readTwice(objects, object, { seen }) {
    for (const read of [() => objects.get(object), () => objects.refresh(object)]) {
      const since = (yield* checkTail(TAG_ALL))?.seqnum ?? 0;
      seen.push({ kind: "read", begun: undefined, since, documents: { [object]: yield* read() } });
    }
  },
  function* writeAndRead(objects, object, witness) {
    const { seqnum: since } = yield* appending(objects.write(object, ...pushed(witness.next++)));
    for (const document of [yield* objects.get(object), yield* objects.refresh(object)])
      witness.seen.push({ kind: "read", begun: undefined, since, documents: { [object]: document } });
  },
  function* load(objects, _, witness) {
    const { seqnum: since } = yield* appending(
      watched(objects.load({ loaded: { ids: [witness.next++] } }), witness),
    );
    witness.seen.push({
      kind: "read",
      begun: undefined,
      since,
      documents: yield* readAll(objects, ["loaded"]),
    });
  },
  function* abort(objects, object, witness) {
    const { result: transaction, seqnum: begun } = yield* appending(objects.begin());
    transaction.write(object, ...pushed(witness.next++));
    yield* transaction.abort();
    witness.seen.push({ kind: "aborted", begun });
  },
  function* commitWithoutWrites(objects, object, { seen }) {
    const { result: transaction, seqnum: begun } = yield* appending(objects.begin());
    seen.push({ kind: "read", begun, documents: yield* readAll(transaction, [object]) });
    seen.push({ kind: "readOnly", committed: yield* transaction.commit() });
  },
];

/** Reads the bounded array in a transaction, so that the checker knows the log position of the read. */
export function* look(options: ObjectsOptions, { seen }: ObservationLog): Steps<void> {
  const { result: transaction, seqnum: begun } = yield* appending(openObjects(options).begin());
  const document = yield* transaction.get("kept");
  seen.push({ kind: "kept", begun, object: "kept", document, limit: LIMIT });
}
