/**
 * Default CPU costs of a process: receiving and sending a message over TCP (docs/results/calibration.md). All
 * systems share these costs, so that a comparison shows the differences between their protocols.
 */

import type { CostModel, Tagged } from "../../../sim/machine.ts";
import type { Bytes } from "../../../sim/units.ts";
import { LOG_WORK_COSTS, MACHINE_COSTS } from "./hardware.ts";

const HEADER_BYTES: Bytes = 64;

/** The size of a message is a header plus its `bytes` field, which is a number or the payload itself. */
const sizeBytes = (message: Tagged): Bytes => {
  const { bytes } = message as Tagged & { readonly bytes?: Bytes | Partial<Uint8Array> };
  if (bytes === undefined || typeof bytes === "number") return HEADER_BYTES + (bytes ?? 0);
  return HEADER_BYTES + (bytes?.byteLength ?? bytes?.length ?? 0);
};

export const MESSAGE_COSTS: CostModel = {
  receiveNanos: (message) =>
    Math.round(MACHINE_COSTS.tcpReceive + MACHINE_COSTS.perByte * sizeBytes(message)),
  sendNanos: (message) => Math.round(MACHINE_COSTS.tcpSend + MACHINE_COSTS.perByte * sizeBytes(message)),
  timerNanos: () => LOG_WORK_COSTS.operation,
  // The amount is CPU time in nanoseconds, for every kind of work.
  workNanos: (_, amount) => Math.round(amount),
  sizeBytes,
};

/** Clients use no CPU time, so that the load generator is never the bottleneck. */
export const CLIENT_COSTS: CostModel = {
  receiveNanos: () => 0,
  sendNanos: () => 0,
  timerNanos: () => 0,
  workNanos: () => 0,
  sizeBytes,
};
