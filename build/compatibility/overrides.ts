/** Derives overrides from a built-in scenario. They reach to the edges of its length and its size. */

import { formatQuantity, parseQuantity, TIME } from "../../scenarios/format/quantity.ts";
import { MILLISECOND, type Nanos } from "../../sim/units.ts";

/** By scenario, the `--set` values of each command line that a release accepted. */
export type StoredOverrides = Readonly<Record<string, readonly (readonly string[])[]>>;

type Counts = Readonly<Record<string, unknown>>;

/** The fields of a scenario file that the overrides depend on. */
export interface ScenarioContent {
  readonly warmup?: string;
  readonly duration?: string;
  readonly cluster?: Counts;
  readonly log?: Counts;
  readonly settings?: Counts;
  readonly workload?: readonly { readonly name: string; readonly arrival: object; readonly mix?: unknown }[];
  readonly faults?: readonly { readonly at?: string }[];
}

function nanosOf(text: string | undefined): Nanos {
  const parsed = parseQuantity(TIME, text ?? "");
  return parsed.ok ? parsed.value : 0;
}

const justBefore = (nanos: Nanos): string => formatQuantity(TIME, Math.max(0, nanos - MILLISECOND));

const pauseAt = (at: string, target = "clients"): string =>
  `faults=[{at: ${at}, for: 1ms, pause: ${target}}]`;

/** The release's own loader decides which of these are valid. */
export const candidatesFor = (content: ScenarioContent): string[][] => [
  ...ofTimes(content),
  ...ofWorkloads(content),
  ...ofTargets(content),
];

function ofTimes({ warmup, duration, faults = [] }: ScenarioContent): string[][] {
  const [warmupNanos, durationNanos] = [nanosOf(warmup), nanosOf(duration)];
  const last = justBefore(warmupNanos + durationNanos);
  const lastFaultNanos = Math.max(warmupNanos, ...faults.map(({ at }) => nanosOf(at)));
  return [
    [`duration=${formatQuantity(TIME, lastFaultNanos - warmupNanos + 10 * MILLISECOND)}`],
    ["warmup=auto"],
    ["warmup=0s", pauseAt(justBefore(durationNanos))],
    ["duration=10ms", pauseAt(justBefore(warmupNanos + 10 * MILLISECOND))],
    [pauseAt(last)],
    ...faults.map((_, i) => [`faults.${i}.at=${last}`]),
  ];
}

function ofWorkloads({ workload = [] }: ScenarioContent): string[][] {
  return [
    ["workload=[{name: mine, arrival: {poisson: {rate: 20/s}}}]", "expect=[]"],
    ...workload.flatMap(({ name, arrival, mix }, i) => [
      [`workload.${name}.arrival=${JSON.stringify(arrival)}`, `workload.${i}.name=${name}`],
      [`workload=[${JSON.stringify({ name, arrival, mix })}]`, "expect=[]"],
      ...(typeof mix === "object" ? [[`workload.${name}.mix={readNext: 100%}`, "expect=[]"]] : []),
    ]),
  ];
}

/** Names the last process of each counted role. A role that the system lacks makes an invalid candidate. */
function ofTargets({ cluster, log, settings }: ScenarioContent): string[][] {
  return Object.entries({ ...cluster, ...log, ...settings }).flatMap(([field, count]) => {
    if (typeof count !== "number" || !/^[a-z]+s$/.test(field)) return [];
    const roles = field === "nodes" ? ["node", "engine"] : [field.slice(0, -1)];
    return roles.map((role) => ["warmup=0s", pauseAt("1ms", `${role}-${count}`)]);
  });
}
