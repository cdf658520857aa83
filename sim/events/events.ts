/**
 * The encoding of an event in the queue: a target, a source and a `meta` word.
 *
 * `meta` holds the event type in 3 bits, the thread in 8, the receiver's incarnation in 10 and the message
 * kind in 10. An event belongs to one incarnation of its process, so a crash invalidates everything in flight
 * by changing one number.
 */

/** A message arrives. */
export const DELIVER = 0;
/** A timer expires. */
export const TIMER = 1;
/** A thread becomes free while jobs are queued for it. */
export const WAKE_THREAD = 2;
/** A core becomes free while jobs are queued for it. The target is a host. */
export const WAKE_CORES = 3;
/** An outgoing message is handed off to the thread that owns its connection. */
export const HAND_OFF = 4;
/** An action of the simulation itself, such as a fault or the end of the warm-up. */
export const CONTROL = 5;

/** A reader thread has read a message and passes it to its destination thread. */
export const READ = 6;
/** A computation begins or may have ended, or a CPU quota is used up or refilled. The target is a host. */
export const COMPUTE = 7;

/** The incarnation of a process that is down. No event matches it. */
export const DOWN = -1;
/**
 * Incarnations are counted modulo this, since no message stays in flight for that many boots. The masked
 * value of `DOWN` is not a valid incarnation.
 */
export const INCARNATIONS = 1_023;
/**
 * Added to the incarnation of a paused process, so that no event matches it. Masking removes it, so messages
 * sent to the process still carry its real incarnation.
 */
export const PAUSED = 2_048;
export const THREADS_MAX = 256;
export const KINDS_MAX = 1_024;

const THREAD_SHIFT = 3;
const INCARNATION_SHIFT = 11;
const KIND_SHIFT = 21;

export function metaOf(type: number, thread: number, incarnation: number, kind: number): number {
  return (
    type |
    (thread << THREAD_SHIFT) |
    ((incarnation & INCARNATIONS) << INCARNATION_SHIFT) |
    (kind << KIND_SHIFT)
  );
}

export function typeOf(meta: number): number {
  return meta & 0x7;
}

export function threadOf(meta: number): number {
  return (meta >>> THREAD_SHIFT) & 0xff;
}

export function incarnationOf(meta: number): number {
  return (meta >>> INCARNATION_SHIFT) & INCARNATIONS;
}
