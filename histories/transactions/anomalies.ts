/** Names and descriptions of transactional anomalies. Most are those of Adya's thesis (1999) and of Elle. */

export type CycleName = "G0" | "G1c" | "G-single-item" | "G-nonadjacent-item" | "G2-item";

/** Anomalies that one or two transactions show without a dependency graph. */
export type ReadName =
  | "duplicate-elements"
  | "cyclic-versions"
  | "G1a"
  | "G1b"
  | "dirty-update"
  | "garbage-read"
  | "incompatible-order"
  | "future-read"
  | "internal"
  | "lost-update";

/** Anomalies that the search proves: no single cycle is known, but every order of the writes has one. */
export type SearchName =
  | "observed-transaction-vanishes"
  | "fractured-read"
  | "causality-violation"
  | "no-prefix-order"
  | "no-snapshot-order"
  | "no-update-order"
  | "no-serial-order";

/** Marks an anomaly that depends on session order or on real-time order. */
export type TimeSuffix = "" | "-process" | "-realtime";

/** The name of an anomaly: `G1a`, `lost-update`. */
export type AnomalyName =
  ReadName | SearchName | `${CycleName | "no-snapshot-order" | "no-serial-order"}${TimeSuffix}`;

export const MEANINGS: Readonly<Record<ReadName | CycleName | SearchName, string>> = {
  "duplicate-elements": "An element that was appended once appears twice in a list.",
  "cyclic-versions": "The values of a key contradict the assumed version order.",
  G1a: "A transaction read a write of an aborted transaction.",
  G1b: "A transaction read an intermediate write of another transaction.",
  "dirty-update": "A committed append follows an aborted append.",
  "garbage-read": "A transaction read a value that no transaction wrote.",
  "incompatible-order": "The reads of a list fit no single order of its appends.",
  "future-read": "A transaction read a value that it wrote only later.",
  internal: "A read contradicts an earlier read or write of the same transaction.",
  "lost-update": "Two transactions read the same version of a key and then wrote the key.",
  G0: "Transactions overwrote each other in different orders.",
  G1c: "Transactions depend on each other's writes in a cycle.",
  "G-single-item": "A transaction missed a write that must have preceded it.",
  "G-nonadjacent-item": "Transactions saw the same writes in different orders.",
  "G2-item": "Transactions missed each other's writes (write skew).",
  "observed-transaction-vanishes": "A transaction saw one write of another transaction, then missed another.",
  "fractured-read": "A transaction saw only some of the writes of another transaction.",
  "causality-violation": "A transaction saw a write but missed an earlier write that it depends on.",
  "no-prefix-order": "No commit order lets every transaction read from a prefix of that order.",
  "no-snapshot-order":
    "In every commit order, a transaction reads outside its snapshot or two concurrent transactions write the same key.",
  "no-update-order": "No serial order of the transactions that write explains their reads.",
  "no-serial-order": "No serial order of these transactions explains their reads.",
};

export const TIME_MEANINGS: Readonly<Record<TimeSuffix, string>> = {
  "": "",
  "-process": " This depends on the order in which a process ran its transactions.",
  "-realtime": " This depends on real-time order.",
};
