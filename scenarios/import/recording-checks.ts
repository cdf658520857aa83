/** Decides whether recordings can be fitted together, and warns about those that support little. */

import { countedPlain } from "../../sim/counts.ts";
import { InputError } from "../format/input-error.ts";
import type { Rejection } from "./behaviour/rejections.ts";
import { descendantsOf, operationKey } from "./executions.ts";
import { isNotable, type MissingCause } from "./missing-work.ts";
import { printable } from "./names.ts";
import { rateText, shareText } from "./numbers.ts";
import type { Recording } from "./recording.ts";

const FIT_TRACES_MIN = 30;
const FIT_TRACES_WANTED = 200;
/** The ratio of the highest load to the lowest. */
const LOAD_RATIO_MIN = 1.2;
const LOAD_RATIO_WANTED = 1.5;
/** The fraction of a recording's calls that go to operations which the other recording lacks. */
const UNKNOWN_SHARE_MAX = 0.5;
const UNKNOWN_SHARE_WANTED = 0.02;
/** A stated rate below this fraction of the traces' own rate is probably a mistake. */
const STATED_SHARE_MIN = 0.75;
const PARTS_SHOWN_MAX = 3;
const PART_SHARE_MIN = 0.01;

/** Returns the recordings in ascending order of load. Throws `InputError` if they cannot be fitted. */
export function orderedForFit(recordings: readonly Recording[]): Recording[] {
  for (const { name, requests, perSecond } of recordings) {
    const succeeded = requests.filter(({ failed }) => !failed).length;
    if (succeeded < FIT_TRACES_MIN) {
      throw new InputError(
        `${name} has ${countedPlain(succeeded, "successful trace")}, but a fit needs at least ${FIT_TRACES_MIN} in each recording. With --fit, each path is one recording, so put the files of one load in one folder.`,
      );
    }
    if (perSecond === undefined) {
      throw new InputError(
        `The timestamps of ${name} show no request rate, because its traces start almost together or very far apart. State the rate of each recording with --rate, such as --rate 20/s,100/s.`,
      );
    }
  }
  const ordered = recordings.toSorted((a, b) => a.perSecond! - b.perSecond!);
  const [lowest, highest] = [ordered[0]!, ordered.at(-1)!];
  for (const other of ordered.slice(1)) {
    const share = Math.max(unknownShare(other, lowest), unknownShare(lowest, other));
    if (share >= UNKNOWN_SHARE_MAX) {
      throw new InputError(
        `${lowest.name} and ${other.name} seem to be different applications: ${shareText(share)} of the calls in one go to operations that the other lacks. A fit needs the same requests at different loads.`,
      );
    }
  }
  if (highest.perSecond! < LOAD_RATIO_MIN * lowest.perSecond!) {
    throw new InputError(
      `${lowest.name} (${rateText(lowest.perSecond!)}) and ${highest.name} (${rateText(highest.perSecond!)}) have nearly the same load, so they cannot show how latency depends on it. Record a higher load, or omit --fit to merge them. If the traces are sampled, state the real rates with --rate.`,
    );
  }
  return ordered;
}

/** `recordings` are in ascending order of load. */
export function recordingWarnings(recordings: readonly Recording[]): string[] {
  const warnings = [
    ...missingWorkWarnings(recordings[0]!),
    ...recordings.flatMap(rejectionWarnings),
    ...recordings.flatMap(loadWarnings),
  ];
  if (recordings.length === 1) return warnings;
  const lowest = recordings[0]!;
  if (recordings.at(-1)!.perSecond! < LOAD_RATIO_WANTED * lowest.perSecond!)
    warnings.push(`The loads differ by less than a factor of ${LOAD_RATIO_WANTED}, so the fit is uncertain.`);
  for (const recording of recordings) {
    const { name, requests } = recording;
    if (requests.length < FIT_TRACES_WANTED)
      warnings.push(`${name} has fewer than ${FIT_TRACES_WANTED} traces, so the fit is uncertain.`);
    const share = unknownShare(recording, lowest);
    if (share > UNKNOWN_SHARE_WANTED) {
      warnings.push(
        `${shareText(share)} of the calls in ${name} are not in the model, because ${lowest.name} lacks their operations.`,
      );
    }
  }
  return warnings;
}

const CAUSES: Readonly<Record<MissingCause, string>> = {
  background: "ran while no caller was waiting for it",
  skipped: "is in skipped traces or spans",
  batch: "surrounds a batch of messages",
};

function missingWorkWarnings({ missingWork }: Recording): string[] {
  if (!isNotable(missingWork)) return [];
  const parts = missingWork.parts
    .filter(({ share }, i) => i < PARTS_SHOWN_MAX && (i === 0 || share >= PART_SHARE_MIN))
    .map(
      ({ service, cause, share }) =>
        `${shareText(share)} is work of ${printable(service)} that ${CAUSES[cause]}`,
    );
  return [
    `The application lacks ${shareText(missingWork.share)} of the recorded work, so it understates the load even if the latencies match: ${parts.join(", and ")}. See "Missing work" in docs/guides/import.md.`,
  ];
}

const TREATMENTS: Readonly<Record<Rejection["treatment"], string>> = {
  skipped:
    "Those requests never ran, so the application and the latencies leave them out. The rate counts only served requests, and so should --rate.",
  failed: "Those requests count as failed, and the model fails the same fraction at every load.",
  wait: "Those calls never ran, so the callee's times leave them out, and the callers only wait for the rejection.",
};

function rejectionWarnings({ name, rejections }: Recording): string[] {
  return [...Map.groupBy(rejections, ({ treatment }) => treatment)].map(([treatment, own]) => {
    const groups = [...Map.groupBy(own, ({ service, status }) => `${status} ${service}`).values()];
    const parts = groups
      .sort((a, b) => b.length - a.length)
      .slice(0, PARTS_SHOWN_MAX)
      .map((group) => {
        const { service, status = 0 } = group[0]!;
        const reason = status < 400 ? "throttled" : `status ${status}${status === 429 ? ", throttled" : ""}`;
        return `${group.length} to ${printable(service)} (${reason})`;
      });
    const count = countedPlain(own.length, `rejected ${treatment === "wait" ? "call" : "request"}`);
    return `${name} has ${count}: ${parts.join(", ")}${groups.length > parts.length ? " and others" : ""}. ${TREATMENTS[treatment]}`;
  });
}

function loadWarnings({ name, arrivals, perSecond, pathRates }: Recording): string[] {
  if (pathRates.length > 1 && Math.max(...pathRates) >= LOAD_RATIO_WANTED * Math.min(...pathRates)) {
    return [
      `The paths were merged into one recording, but have different loads (${pathRates.map(rateText).join(", ")}). If they are separate recordings, add --fit to fit the resources to them.`,
    ];
  }
  if (arrivals === undefined || perSecond === undefined) return [];
  if (perSecond < STATED_SHARE_MIN * arrivals.perSecond) {
    return [
      `The stated rate of ${name} is ${rateText(perSecond)}, but its traces alone arrive at ${rateText(arrivals.perSecond)}. Check --rate, whose values follow the order of the paths.`,
    ];
  }
  if (arrivals.isSteady) {
    return arrivals.isBursty
      ? [`The traces of ${name} arrive in bursts. The simulation has Poisson arrivals, which queue less.`]
      : [];
  }
  return [
    `The load changes within ${name}, and only its mean is simulated. Give each period of steady load as a separate path, with --fit.`,
  ];
}

const operationsOf = ({ requests }: Recording): string[] =>
  requests.flatMap(({ entry }) => [entry, ...descendantsOf(entry)].map(operationKey));

function unknownShare(recording: Recording, other: Recording): number {
  const known = new Set(operationsOf(other));
  const all = operationsOf(recording);
  return all.filter((key) => !known.has(key)).length / all.length;
}
