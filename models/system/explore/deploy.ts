/** Turns a `defineSystem` value into the explorer's model, and into a simulation that can replay a schedule. */

import type { Model, StateView, TimerClass } from "../../../sim/explore/model.ts";
import { STUCK } from "../../../sim/explore/model.ts";
import type { Address } from "../../../sim/machine.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import { DISK_DEFAULTS, HOST_NETWORK_DEFAULTS } from "../constants/hardware.ts";
import { evaluate, HAS_SETTLED, isReached, viewOf } from "../defined/checker.ts";
import { createSystem, type SystemDeployment } from "../defined/deployment.ts";
import type { AnyDefinition } from "../definition.ts";
import { withDesign } from "../design/designs.ts";
import { waivedIn } from "../design/waivers.ts";
import { descriptionsOf, predicatesOf, situationsOf, violationIn } from "../invariant-forms.ts";
import { expectDeclared } from "../invariants.ts";
import type { Isolation } from "../isolation/isolation.ts";
import { oneLine } from "../user-code/user-code-error.ts";
import { BEGIN, type BoundedClientState, createBoundedClient, isLateReply } from "./client.ts";
import type { Subject } from "./declaration.ts";

export interface ExploredDeployment extends SystemDeployment {
  readonly model: Model;
}

/**
 * The simulation has not started. Its `invariants` are the ones that `run` and `fuzz` use. Only a replay takes
 * an `isolation`, because the search copies values by itself.
 */
export function deployExplored(
  definition: AnyDefinition,
  subject: Subject,
  isolation?: Isolation,
): ExploredDeployment {
  const { settings, mutation, workload } = subject;
  const deployment = withDesign(subject, () =>
    createSystem(definition, {
      seed: 0,
      mode: "fast",
      free: true,
      check: true,
      settings,
      mutation,
      network: { ...HOST_NETWORK_DEFAULTS, coresPerHost: 1 },
      disk: DISK_DEFAULTS,
      clients: [],
      isolation,
      addClients: (topology) => ({
        machine: createBoundedClient(definition.operations, topology, workload),
        count: workload.clients,
      }),
    }),
  );
  return { ...deployment, model: modelOf(definition, subject, deployment) };
}

function modelOf(definition: AnyDefinition, subject: Subject, deployment: SystemDeployment): Model {
  const { simulation, clients } = deployment;
  const { processes, hosts } = simulation;
  const {
    timers = {},
    symmetric = [],
    obsolete = {},
    unorderedCollections = false,
    orderedLinks = false,
  } = definition.explore ?? {};
  const { crashRoles, settings } = subject;
  return {
    processes: processes.map(({ name, role, host, options: { machine, config, programs } }) => ({
      name,
      role,
      host: host.index,
      machine,
      config,
      programs,
    })),
    hosts: hosts.map(({ disk }) => ({ disk: disk?.entries() })),
    isOrdered: (from, to) =>
      orderedLinks || simulation.network.profileOf(processes[from]!, processes[to]!).connections === 1,
    timerClass(address, timer, afterNanos): TimerClass {
      if (timer === BEGIN && clients.includes(address)) return "client";
      const declared = [`${processes[address]!.role}.${timer}`, String(timer)].find((each) =>
        Object.hasOwn(timers, each),
      );
      if (declared !== undefined) return timers[declared]!;
      return afterNanos === 0 ? "prompt" : afterNanos === Number.POSITIVE_INFINITY ? "never" : "timeout";
    },
    mayCrash: Object.fromEntries(
      (crashRoles === undefined
        ? Object.entries(definition.mayCrash?.(settings) ?? {})
        : crashRoles.map((role) => [role, Number.POSITIVE_INFINITY] as const)
      ).filter(([role]) => role !== "client"),
    ),
    ...(crashRoles === undefined && { mayBeDown: definition.mayBeDown?.(settings) ?? {} }),
    ...checksOf(definition, subject, deployment),
    keepsIgnoredMessages: definition.explore?.keepsIgnoredMessages ?? false,
    finishAnytime: definition.explore?.finishAnytime ?? false,
    isUserCode: definition.isUserDefined === true,
    unorderedCollections,
    symmetric: symmetric.map((role) => addressesOf(simulation, role)),
    isObsolete: (to, state, message, from) =>
      clients.includes(to)
        ? isLateReply(state as BoundedClientState, message)
        : (obsolete[processes[to]!.role]?.(state, message, from) ?? false),
  };
}

function checksOf(
  definition: AnyDefinition,
  subject: Subject,
  { simulation: { processes }, topology }: SystemDeployment,
): Pick<Model, "sometimes" | "always" | "eventually" | "history" | "createMonitor"> {
  const waived = waivedIn(subject, definition.invariants);
  const runView = (view: StateView) =>
    viewOf({ processes, isUp: view.isUp, stateOf: view.stateOf }, subject.settings, topology);
  const declared = predicatesOf(definition.invariants).filter(([name]) => !waived.includes(name));
  const ofStates = (form: "always" | "eventually") =>
    declared.flatMap(([name, invariant]) =>
      invariant.form === form
        ? [{ name, check: (view: StateView) => evaluate(invariant, runView(view)) }]
        : [],
    );
  const hasSettled = {
    name: STUCK,
    check: (view: StateView) =>
      definition.hasSettled!(runView(view)) ? undefined : `${HAS_SETTLED} is false`,
  };
  const nameOf = (address: Address): string => processes[address]?.name ?? `address ${address}`;
  const rules = descriptionsOf(definition.invariants);
  return {
    sometimes: situationsOf(definition.invariants).map(([name, situation]) => ({
      name,
      holds: (view) => isReached(situation, runView(view)),
    })),
    always: ofStates("always"),
    eventually: [...ofStates("eventually"), ...(definition.hasSettled === undefined ? [] : [hasSettled])],
    history: declared.flatMap(([name, invariant]) =>
      invariant.form === "history"
        ? [{ name, check: (events) => violationIn(invariant.holds(events, nameOf)) }]
        : [],
    ),
    createMonitor:
      definition.check &&
      ((view, report) =>
        definition.check!({
          ...runView(view),
          reportViolation(invariant, message) {
            expectDeclared(rules, invariant);
            if (!waived.includes(invariant)) report(invariant, oneLine(message));
          },
        }) ?? {}),
  };
}

const addressesOf = ({ processes }: Simulation, role: string): Address[] =>
  processes.filter((process) => process.role === role).map(({ address }) => address);
