/**
 * Hand-offs between the threads of a server. An I/O thread reads a request and hands it over to a handler
 * thread, which hands the response back to an I/O thread to be written.
 *
 * A hand-off is a timer with zero delay. It fires when the current step has ended, on a thread of the pool
 * that the cost model selects. That thread may have to wake up first.
 */

import type { Address, Effects, TimerName } from "../../sim/machine.ts";
import type { ApplicationMessage } from "./messages.ts";

interface Crossed {
  /** The sender of a request, or the recipient of a response. */
  readonly peer: Address;
  readonly message: ApplicationMessage;
  readonly connection: number;
}

export interface Crossings {
  readonly under: Map<number, Crossed>;
  next: number;
}

const HANDLE = "handle ";
const WRITE = "write ";
/** For example, `write 17` fires when hand-off 17 has reached an I/O thread. */
export type CrossingTimer = `${typeof HANDLE | typeof WRITE}${number}`;
type CrossingEffects = Effects<ApplicationMessage, CrossingTimer>;

export function noCrossings(): Crossings {
  return { under: new Map(), next: 0 };
}

/** Hands a request that has been read to a handler thread. */
export function handOver(
  crossings: Crossings,
  peer: Address,
  message: ApplicationMessage,
  out: CrossingEffects,
): void {
  cross(crossings, HANDLE, { peer, message, connection: 0 }, out);
}

/** Hands a response to an I/O thread, which writes it. */
export function handBack(
  crossings: Crossings,
  peer: Address,
  message: ApplicationMessage,
  connection: number,
  out: CrossingEffects,
): void {
  cross(crossings, WRITE, { peer, message, connection }, out);
}

function cross(
  crossings: Crossings,
  way: typeof HANDLE | typeof WRITE,
  crossed: Crossed,
  out: CrossingEffects,
): void {
  const number = crossings.next++;
  crossings.under.set(number, crossed);
  out.setTimer(`${way}${number}`, 0);
}

/** Removes and returns the hand-off whose timer has fired. */
export function takeCrossed({ under }: Crossings, timer: CrossingTimer): Crossed {
  const number = Number(timer.slice(timer.indexOf(" ")));
  const crossed = under.get(number)!;
  under.delete(number);
  return crossed;
}

/** Whether the timer delivers a response to an I/O thread. */
export function isHandedBack(timer: TimerName): timer is `${typeof WRITE}${number}` {
  return typeof timer === "string" && timer.startsWith(WRITE);
}

/** Whether the timer is a hand-off in either direction. */
export function isCrossing(timer: TimerName): timer is CrossingTimer {
  return typeof timer === "string" && (timer.startsWith(HANDLE) || timer.startsWith(WRITE));
}
