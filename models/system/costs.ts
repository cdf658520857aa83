/**
 * What processes of any system cost unless they say more: to take a message off a TCP connection and to put one on it, as measured for Boki
 * (docs/results/calibration.md), so that systems are compared by their protocols.
 */

import type { CostModel, Tagged } from "../../sim/machine.ts";
import type { Bytes } from "../../sim/units.ts";
import { COSTS } from "../boki/deployment/costs.ts";

const HEADER_BYTES: Bytes = 64;

/** A message is a header and as many bytes as its `bytes` says. */
const sizeBytes = (message: Tagged): Bytes => {
  const { bytes } = message as Tagged & { readonly bytes?: Bytes };
  return HEADER_BYTES + (bytes ?? 0);
};

export const MESSAGE_COSTS: CostModel = {
  receiveNanos: (message) => Math.round(COSTS.tcpReceive + COSTS.perByte * sizeBytes(message)),
  sendNanos: (message) => Math.round(COSTS.tcpSend + COSTS.perByte * sizeBytes(message)),
  timerNanos: () => COSTS.operation,
  // In nanoseconds, whatever the work is called.
  workNanos: (_, amount) => Math.round(amount),
  sizeBytes,
};

/** What clients do themselves takes no time: how many machines they are on is not what is measured. */
export const CLIENT_COSTS: CostModel = {
  receiveNanos: () => 0,
  sendNanos: () => 0,
  timerNanos: () => 0,
  workNanos: () => 0,
  sizeBytes,
};
