/** The kinds of fault by which fault models are declared and campaigns are summarized. */

import type { Fault, FaultPeriod, FaultPlan } from "../../../sim/faults/fault.ts";

/** The kinds that a system gets only if its declaration, a scenario or `fuzz --faults` asks for them. */
export const OPTIONAL_FAULTS = [
  "duplicate",
  "reorder",
  "clock",
  "slowCpu",
  "slowDisk",
  "disk",
  "diskCorruption",
  "lateMessage",
] as const;

/** A kind of fault that the fuzzer injects on request (docs/guides/fuzzing.md, "Fault kinds"). */
export type OptionalFault = (typeof OPTIONAL_FAULTS)[number];

/** @internal */
export const FAULT_KINDS = [
  "crash",
  "clientCrash",
  "pause",
  "partition",
  "reset",
  "loss",
  "delay",
  ...OPTIONAL_FAULTS,
] as const;

export type CampaignFault =
  "crash" | "clientCrash" | "pause" | "partition" | "reset" | "loss" | "delay" | OptionalFault;

/** @internal */
export const isOptionalFault = (name: string): name is OptionalFault =>
  (OPTIONAL_FAULTS as readonly string[]).includes(name);

/** Returns the kinds of a fault. A link or disk rule can combine several. */
function kindsOf(fault: Fault, targets: readonly string[]): CampaignFault[] {
  const present = (kinds: Partial<Record<CampaignFault, unknown>>) =>
    FAULT_KINDS.filter((kind) => kinds[kind]);
  switch (fault.kind) {
    case "crash": {
      const isClient = (name: string) => name.startsWith("client-");
      return [targets.length > 0 && targets.every(isClient) ? "clientCrash" : "crash"];
    }
    case "link": {
      const { rule } = fault;
      return present({
        partition: rule.blocked,
        // A checksum detects a corrupted message, so the receiver sees a loss.
        loss: rule.lossShare || rule.corruptShare,
        delay: rule.extraLatency || rule.slowdown || rule.packetLossShare,
        duplicate: rule.duplicateShare,
        reorder: rule.reorder,
        lateMessage: rule.outlivesRestart,
      });
    }
    case "disk": {
      const { rule } = fault;
      return present({
        slowDisk: rule.slowdown || rule.stalled,
        disk: rule.full || rule.writeErrorShare || rule.readErrorShare || rule.tornShare,
        diskCorruption: rule.corruptShare || rule.misdirectedShare || rule.unsyncedLossShare,
      });
    }
    default:
      return [fault.kind];
  }
}

/** Returns the distinct kinds of the faults that occurred in a run. @internal */
export const kindsInjected = (periods: readonly FaultPeriod[]): CampaignFault[] => [
  ...new Set(periods.flatMap(({ fault, struck }) => kindsOf(fault, struck))),
];

/** Returns the distinct kinds of the faults that a plan lists. @internal */
export const kindsPlanned = ({ timed, repeated = [] }: FaultPlan): CampaignFault[] => [
  ...new Set(
    [...timed, ...repeated].flatMap(({ fault }) =>
      kindsOf(fault, fault.of.role === "client" ? ["client-"] : (fault.of.names ?? [])),
    ),
  ),
];
