/**
 * Hand-offs between the threads of a server. An I/O thread reads a request and hands it over to a handler
 * thread, which hands the response back to an I/O thread to be written.
 *
 * A hand-off is a timer with zero delay. It fires when the current step has ended, on a thread of the pool
 * that the cost model selects. That thread may have to wake up first.
 */

import type { Address, Effects, TimerName } from "../../../sim/machine.ts";
import type { ApplicationMessage } from "../messages.ts";

interface HandOff {
  /** The sender of a request, or the recipient of a response. */
  readonly peer: Address;
  readonly message: ApplicationMessage;
  readonly connection: number;
}

export interface HandOffs {
  readonly inFlight: Map<number, HandOff>;
  next: number;
}

const HANDLE = "handle ";
const WRITE = "write ";
const FREE = "free ";
/** For example, `write 17` fires when hand-off 17 has reached an I/O thread. */
export type HandOffTimer = `${typeof HANDLE | typeof WRITE | typeof FREE}${number}`;
type HandOffEffects = Effects<ApplicationMessage, HandOffTimer>;

export function createHandOffs(): HandOffs {
  return { inFlight: new Map(), next: 0 };
}

/** Hands a request that has been read to a handler thread. */
export function handOver(
  handOffs: HandOffs,
  peer: Address,
  message: ApplicationMessage,
  out: HandOffEffects,
): void {
  startHandOff(handOffs, HANDLE, { peer, message, connection: 0 }, out);
}

/** Hands a response to an I/O thread, which writes it. */
export function handBack(
  handOffs: HandOffs,
  peer: Address,
  message: ApplicationMessage,
  connection: number,
  out: HandOffEffects,
): void {
  startHandOff(handOffs, WRITE, { peer, message, connection }, out);
}

/** Notifies an I/O thread that a worker has finished its call. */
export function freeWorker(handOffs: HandOffs, out: HandOffEffects): void {
  out.setTimer(`${FREE}${handOffs.next++}`, 0);
}

function startHandOff(
  handOffs: HandOffs,
  way: typeof HANDLE | typeof WRITE,
  handOff: HandOff,
  out: HandOffEffects,
): void {
  const number = handOffs.next++;
  handOffs.inFlight.set(number, handOff);
  out.setTimer(`${way}${number}`, 0);
}

/** Removes and returns the hand-off whose timer has fired. */
export function takeHandOff({ inFlight: under }: HandOffs, timer: HandOffTimer): HandOff {
  const number = Number(timer.slice(timer.indexOf(" ")));
  const handOff = under.get(number)!;
  under.delete(number);
  return handOff;
}

/** Whether the timer delivers a response to an I/O thread. */
export function isHandedBack(timer: TimerName): timer is `${typeof WRITE}${number}` {
  return typeof timer === "string" && timer.startsWith(WRITE);
}

/** Whether the timer comes from `freeWorker`. */
export function isFreed(timer: TimerName): boolean {
  return typeof timer === "string" && timer.startsWith(FREE);
}

/** Whether the timer is a hand-off in either direction. */
export function isHandOff(timer: TimerName): timer is HandOffTimer {
  return typeof timer === "string" && (timer.startsWith(HANDLE) || timer.startsWith(WRITE));
}
