/** Builds the simulation of a `defineSystem` value: its processes, their hosts, the links and the clients. */

import type { Address, Observed } from "../../../sim/machine.ts";
import type { LinkProfile } from "../../../sim/network/network.ts";
import type { AnyMachine } from "../../../sim/processes/interpreter.ts";
import { Simulation } from "../../../sim/simulation.ts";
import type { SimulationOptions } from "../../../sim/simulation-options.ts";
import type { Nanos } from "../../../sim/units.ts";
import { CLIENT_COSTS, MESSAGE_COSTS } from "../constants/costs.ts";
import type { DiskConfig } from "../constants/hardware.ts";
import type { Deployment, SystemDefinition } from "../definition.ts";
import type { InvariantMonitor } from "../invariants.ts";
import { withCheckedStates } from "../isolation/checked-states.ts";
import type { Isolation } from "../isolation/isolation.ts";
import type { BackgroundWork } from "../run/background-work.ts";
import type { SystemNetwork } from "../scenario.ts";
import type { Settings, ValuesOf } from "../settings.ts";
import { userCodeError } from "../user-code/user-code-error.ts";
import { monitorDefinition, unsettledIn, viewOf, watchSituations } from "./checker.ts";
import { type ClientConfig, createClient } from "./client.ts";
import type { LowLevelDeployment, RoleRouting } from "./low-level.ts";

export interface SystemConfig<S extends Settings = Settings>
  extends Omit<SimulationOptions, "routing" | "observer" | "history"> {
  readonly settings: ValuesOf<S>;
  readonly mutation: string | undefined;
  readonly network: SystemNetwork;
  readonly disk: DiskConfig;
  readonly clients: readonly ({ readonly name: string } & Omit<ClientConfig, "topology">)[];
  /** Adds clients other than load generators, after the system's processes. @internal */
  addClients?(topology: unknown): { readonly machine: AnyMachine; readonly count: number };
  /** Steps use no CPU time. Only links, disks and timers cause delay. */
  readonly free?: boolean;
  /** Whether to check the system's invariants. Checking also records the history. */
  readonly check: boolean;
  readonly history?: boolean;
  /** When faults and load will have stopped, counted from the start of the simulation. Default: 0. */
  readonly quietNanos?: Nanos;
  /** Keeps the processes from sharing objects. @internal */
  readonly isolation?: Isolation | undefined;
}

export interface SystemDeployment<Topology = unknown> {
  readonly simulation: Simulation;
  readonly topology: Topology;
  readonly startUpNanos: Nanos;
  /** All processes except the clients. */
  readonly nodes: readonly Address[];
  readonly clients: readonly Address[];
  /** For each dynamic role, a function that returns its current holders. */
  readonly dynamicRoles: ReadonlyMap<string, () => readonly Address[]>;
  /** The processes that stand for a fault-tolerant service. */
  readonly faultTolerant: readonly Address[];
  /** The processes that no scenario may crash. */
  readonly neverFailing: readonly Address[];
  /** Returns the system's liveness conditions that are false now. */
  unsettled(): readonly string[];
  backgroundWork(): readonly BackgroundWork[];
  /** The `sometimes` situations that the run has reached, if it is checked. */
  readonly reached: ReadonlySet<string>;
  /** Stops the clients from starting further operations. */
  stopLoad(): void;
  /** Undefined if nothing is checked. Call `finish` once, at the end of the run. */
  readonly invariants: InvariantMonitor | undefined;
}

const NAME = /^[A-Za-z][\w.-]*$/;
const ROLE = /^[A-Za-z][\w-]*$/;
/** A larger deployment would take longer to build than most runs take to simulate. */
const PROCESSES_MAX = 100_000;

/**
 * Connections between each pair of processes. Each is FIFO, but messages on different ones can be reordered.
 */
const CONNECTIONS = 8;
const SAME_HOST: LinkProfile = {
  name: "local",
  latency: { kind: "constant", value: 1_000 },
  connections: 1,
  local: true,
};

export function createSystem<S extends Settings, Topology>(
  system: SystemDefinition<S, Topology>,
  config: SystemConfig<S>,
): SystemDeployment<Topology> {
  const {
    settings,
    mutation,
    network,
    disk,
    clients,
    addClients,
    free = false,
    check,
    history = false,
    quietNanos = 0,
    isolation,
    ...options
  } = config;
  const checksStates = system.isUserDefined === true && options.mode === "checked";
  const guarded = (machine: AnyMachine, name: string): AnyMachine =>
    checksStates ? withCheckedStates(machine, name) : (isolation?.isolate(machine, name) ?? machine);
  const between: LinkProfile = {
    name: "network",
    latency: network.latency,
    connections: CONNECTIONS,
    keepAliveNanos: KEEP_ALIVE_NANOS,
  };
  const inOrderLink: LinkProfile = { ...between, connections: 1 };
  const rolesInOrder = new Set<string>();
  let ownRouting: RoleRouting | undefined;
  let invariants: InvariantMonitor | undefined;
  const startUpNanos = system.startUpNanos?.(settings) ?? 0;
  const simulation: Simulation = new Simulation({
    ...options,
    ...(startUpNanos > 0 && {
      seriesFromNanos: startUpNanos,
      warmupNanos: startUpNanos + (options.warmupNanos ?? 0),
    }),
    history: history || check,
    routing(from, to) {
      const [sender, receiver] = [simulation.processes[from.address]!, simulation.processes[to.address]!];
      const own = ownRouting?.(sender.role, receiver.role, sender.host === receiver.host);
      if (own !== undefined) return own;
      if (sender.host === receiver.host) return SAME_HOST;
      return sender.role === receiver.role && rolesInOrder.has(sender.role) ? inOrderLink : between;
    },
    ...(check && {
      observer: (at: Address, observation: Observed, nowNanos: number) =>
        invariants?.observe(at, observation, nowNanos),
    }),
  });
  const { wakeLatency, cpuJitter, bitsPerSecond, coresPerHost } = network;
  const counts = new Map<string, number>();
  const nodes: Address[] = [];
  const dynamicRoles = new Map<string, () => readonly Address[]>();
  const faultTolerant: Address[] = [];
  const neverFailing: Address[] = [];
  const lowLevel: LowLevelDeployment = {
    seed: options.seed,
    free,
    latency: network.latency,
    addHost: (name, hasDisk, processors) =>
      simulation.addHost({
        name,
        cores: coresPerHost,
        bitsPerSecond: free ? 0 : bitsPerSecond,
        ...processors,
        ...(hasDisk && { disk }),
      }),
    addProcess(process) {
      if (nodes.length >= PROCESSES_MAX)
        throw userCodeError(`the deployment has more than ${PROCESSES_MAX} processes`);
      const { costs: _costs, pools: _pools, ...withoutCosts } = process;
      const address = simulation.addProcess(free ? withoutCosts : { ...process, wakeLatency, cpuJitter });
      nodes.push(address);
      return address;
    },
    route(routing) {
      ownRouting = routing;
    },
    markFaultTolerant(address) {
      faultTolerant.push(address);
    },
    markNeverFailing(address) {
      neverFailing.push(address);
    },
  };
  const deployment: Deployment<ValuesOf<S>> = {
    lowLevel,
    settings,
    mutation,
    addDynamicRole(role, holders) {
      if (!ROLE.test(role)) throw userCodeError('addDynamicRole needs a one-word name, such as "leader"');
      dynamicRoles.set(role, () => holders(view.stateOf, view.processesOf));
    },
    add(
      role,
      {
        machine,
        config: given,
        name,
        colocateWith,
        costs,
        hasDisk = false,
        onDisk = [],
        threads = 1,
        inOrder = false,
      },
    ) {
      const number = (counts.get(role) ?? 0) + 1;
      counts.set(role, number);
      const named = name ?? `${role}-${number}`;
      for (const each of [role, named]) {
        if (!NAME.test(each))
          throw userCodeError(
            `invalid role or process name ${JSON.stringify(each)}; use letters, digits, dots, dashes and underscores`,
          );
      }
      const host =
        colocateWith === undefined
          ? lowLevel.addHost(named, hasDisk)
          : simulation.processes[colocateWith]!.host;
      if (onDisk.length > 0 && host.disk === undefined)
        throw userCodeError(`${named} has onDisk but no disk; set hasDisk: true`);
      for (const [table, key, value] of onDisk) host.disk!.setUp(table, key, value);
      if (inOrder) rolesInOrder.add(role);
      return lowLevel.addProcess({
        name: named,
        role,
        machine: guarded(machine, named),
        config: given as never,
        host,
        costs: costs === undefined ? MESSAGE_COSTS : { ...MESSAGE_COSTS, ...(costs as typeof MESSAGE_COSTS) },
        pools: [{ name: "io", threads }],
      });
    },
  };
  const topology = system.build(deployment);
  let isLoadStopped = false;
  const machine = createClient(system.operations as Parameters<typeof createClient>[0], () => isLoadStopped);
  const clientAddresses = clients.map(({ name, ...client }) =>
    simulation.addProcess({
      name: `client-${name}`,
      role: "client",
      machine: isolation?.isolate(machine, `client-${name}`) ?? machine,
      config: {
        ...client,
        topology,
        startNanos: startUpNanos + client.startNanos,
        stopNanos: startUpNanos + client.stopNanos,
      },
      host: simulation.addHost({ name: `client-${name}`, cores: 1, bitsPerSecond: 0 }),
      ...(!free && { costs: CLIENT_COSTS }),
    }),
  );
  const others = addClients?.(topology);
  for (let number = 1; others !== undefined && number <= others.count; number++) {
    const name = `client-${number}`;
    const own = guarded(others.machine, name);
    clientAddresses.push(simulation.addProcess({ name, role: "client", machine: own, config: undefined }));
  }
  const view = viewOf(simulation, settings, topology);
  if (check) invariants = monitorDefinition(system, simulation, view, quietNanos);
  return {
    simulation,
    topology,
    startUpNanos,
    nodes,
    clients: clientAddresses,
    dynamicRoles,
    faultTolerant,
    neverFailing,
    unsettled: () => unsettledIn(system, view),
    backgroundWork: () => system.backgroundWork?.(view) ?? [],
    reached: check ? watchSituations(system, simulation, view) : new Set(),
    stopLoad() {
      isLoadStopped = true;
    },
    invariants,
  };
}

/** TCP keep-alive, as in the papers' deployments: a peer notices a host's power loss after this time. */
const KEEP_ALIVE_NANOS = 10_000_000_000;
