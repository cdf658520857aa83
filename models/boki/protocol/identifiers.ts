/**
 * Boki's identifiers, with their 64-bit wire formats packed into doubles (docs/models/boki.md,
 * "Identifiers").
 *
 * The real system packs a 16-bit view, a 16-bit sequencer id and a 32-bit position into 64 bits. A double
 * holds only 53 bits exactly, so the model uses 11 + 10 + 32 bits and is limited to 2,048 views and 1,024
 * sequencers. As in the real system, comparing two seqnums or two progress values as numbers orders them by
 * view first.
 */

/** Identifies a physical log in one view: view * 1024 + the id of its primary sequencer. */
export type LogspaceId = number;
/** A record's sequence number: logspace * 2^32 + its position in that physical log. */
export type Seqnum = number;
/**
 * The id that an engine gives a record before it is ordered: engine id * 2^32 + counter. It is unique only
 * within a logspace.
 */
export type Localid = number;
/** How much of the log a call has seen: logspace * 2^32 + metalog position. 0 means nothing. */
export type MetalogProgress = number;
/** Identifies a LogBook, the isolated log that an application sees. */
export type LogBookId = number;
/**
 * A number below 2^53 - 1 that an application attaches to records. In a read, tag 0 matches every record of
 * the LogBook.
 */
export type Tag = number;
export type ViewId = number;
/** A node's number within its role. */
export type NodeId = number;

const LOW = 4_294_967_296;
const SEQUENCERS = 1_024;

const VIEWS_MAX = 2_048;

/** A value above every seqnum. `checkTail` reads backwards from it. */
export const SEQNUM_MAX: Seqnum = Number.MAX_SAFE_INTEGER;
export const TAG_ALL: Tag = 0;
export const TAG_INVALID: Tag = Number.MAX_SAFE_INTEGER;

export function logspaceId(view: ViewId, sequencer: NodeId): LogspaceId {
  if (view >= VIEWS_MAX || sequencer >= SEQUENCERS) {
    throw new RangeError(
      `view ${view} or sequencer ${sequencer} does not fit in a logspace id; the model supports ${VIEWS_MAX} views and sequencer ids below ${SEQUENCERS}`,
    );
  }
  return view * SEQUENCERS + sequencer;
}

export function viewOf(logspace: LogspaceId): ViewId {
  return Math.floor(logspace / SEQUENCERS);
}

export function sequencerOf(logspace: LogspaceId): NodeId {
  return logspace % SEQUENCERS;
}

/** Packs a logspace or an engine id together with a 32-bit position. */
export function join(high: number, position: number): number {
  return high * LOW + position;
}

export function highOf(joined: number): number {
  return Math.floor(joined / LOW);
}

export function positionOf(joined: number): number {
  // Avoids `%`, which V8 compiles to a slow library call for numbers above 32 bits.
  return joined - Math.trunc(joined / LOW) * LOW;
}

/** A seqnum has a small key if its logspace and its position are below these limits. */
const LOGSPACES_SMALL = 8;
const POSITIONS_SMALL = 2 ** 27;

/**
 * Returns a unique map key for a seqnum, which usually fits in 31 bits. V8 allocates larger numbers on the
 * heap and hashes them outside compiled code, which is slower.
 */
export function keyOf(seqnum: Seqnum): number {
  const logspace = highOf(seqnum);
  const position = seqnum - logspace * LOW;
  const isSmall = logspace < LOGSPACES_SMALL && position < POSITIONS_SMALL;
  return isSmall ? logspace * POSITIONS_SMALL + position : seqnum;
}

/** Returns the view of a seqnum or a progress value. */
export function viewOfJoined(joined: number): ViewId {
  return viewOf(highOf(joined));
}

/**
 * Formats a seqnum as the real system does: 16 hexadecimal digits for the view, the sequencer and the
 * position.
 */
export function formatSeqnum(seqnum: Seqnum): string {
  const logspace = highOf(seqnum);
  const hex = (value: number, digits: number) => value.toString(16).padStart(digits, "0");
  return `${hex(viewOf(logspace), 4)}${hex(sequencerOf(logspace), 4)}${hex(positionOf(seqnum), 8)}`;
}

/**
 * Hashes a LogBook id. It replaces the real system's xxHash64, since only determinism and an even spread
 * matter.
 */
export function hashLogBook(logBook: LogBookId, seed: number): number {
  let x = (logBook ^ seed) | 0;
  x = Math.imul(x ^ (x >>> 16), 0x21f0aaad);
  x = Math.imul(x ^ (x >>> 15), 0x735a2d97);
  return (x ^ (x >>> 15)) >>> 0;
}
