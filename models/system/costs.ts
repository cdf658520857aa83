/**
 * Default CPU costs of a process: receiving and sending a message over TCP (docs/results/calibration.md). All
 * systems share these costs, so that a comparison shows the differences between their protocols.
 */

import type { CostModel, Tagged } from "../../sim/machine.ts";
import type { Bytes } from "../../sim/units.ts";
import { LOG_WORK_COSTS, MACHINE_COSTS } from "./hardware.ts";

const HEADER_BYTES: Bytes = 64;

/** A message is a header and as many bytes as its `bytes` says. */
const sizeBytes = (message: Tagged): Bytes => {
  const { bytes } = message as Tagged & { readonly bytes?: Bytes };
  return HEADER_BYTES + (bytes ?? 0);
};

export const MESSAGE_COSTS: CostModel = {
  receiveNanos: (message) =>
    Math.round(MACHINE_COSTS.tcpReceive + MACHINE_COSTS.perByte * sizeBytes(message)),
  sendNanos: (message) => Math.round(MACHINE_COSTS.tcpSend + MACHINE_COSTS.perByte * sizeBytes(message)),
  timerNanos: () => LOG_WORK_COSTS.operation,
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
