/**
 * The parts of a global state, each interned: the states of hosts, and what is in flight between them.
 *
 * A host, not a process, is the unit, because the processes of a host share its disk.
 */

import type { Address, Tagged, TimerName } from "../../machine.ts";
import { clonePlainParts } from "../../structures/clone.ts";
import { findValue, isPlain } from "../../structures/find-value.ts";
import type { Model, TimerClass } from "../model.ts";
import { Fingerprinter } from "../tables/fingerprint.ts";
import { Interner } from "../tables/interner.ts";

export const NONE = -1;

/** A process within the state of its host. */
export interface Member {
  /** A `new` process has not had its first start, but messages to it are not lost. */
  readonly status: "new" | "up" | "down";
  /** The ID of the state in `Parts.values`, or `NONE`. */
  readonly state: number;
  readonly crashes: number;
  /** In a canonical order. */
  readonly timers: readonly (readonly [key: TimerName, TimerClass])[];
  /** In ascending order. */
  readonly watches: readonly Address[];
  /** The number of operations that it has ever begun, and of those that this incarnation has not completed. */
  readonly begun: number;
  readonly pending: number;
}

/** The value is an ID in `Parts.values`. */
export type Write = readonly [table: string, key: number, value: number];

export interface DiskState {
  /** Ordered by table and key. */
  readonly durable: readonly Write[];
  /** The oldest first. */
  readonly pending: readonly Write[];
  /** The oldest first. Each covers a number of the pending writes. */
  readonly syncs: readonly (readonly [Address, key: TimerName, covers: number])[];
}

export interface HostState {
  /** The index in `Model.hosts`. */
  readonly index: number;
  /** In address order. */
  readonly members: readonly Member[];
  readonly disk: DiskState | undefined;
  /** Describes the exception that a step has thrown. */
  readonly error: string | undefined;
}

/** Something that can happen to a process, at `address`. Its ID also names it for fairness. */
export type Input = { readonly address: Address } & (
  | { readonly kind: "message"; readonly from: Address; readonly message: Tagged }
  | { readonly kind: "timer" | "sync"; readonly key: TimerName }
  | { readonly kind: "start" }
  | { readonly kind: "crash"; readonly keptWrites: number | undefined }
  | { readonly kind: "peerCrashed"; readonly peer: Address }
);

/** A message in flight on an unordered link, or all messages in flight on an ordered link. */
export interface Flight {
  /** The IDs of the inputs, the oldest first. */
  readonly messages: readonly number[];
  readonly head: number;
  /** The flight that remains when the head is gone, or `NONE`. */
  readonly rest: number;
  /** The receiver and its host. */
  readonly to: Address;
  readonly host: number;
  /** A number for the pair of sender and receiver, or `NONE` if their link is unordered. */
  readonly link: number;
  /** The flights that result from appending a message, by its ID. */
  extended: Map<number, number> | undefined;
}

export class Parts {
  readonly model: Model;
  readonly fingerprinter: Fingerprinter;
  /** States of processes and values on disks. */
  readonly values: Interner<unknown>;
  readonly hosts: Interner<HostState>;
  readonly inputs: Interner<Input>;
  readonly flights: Interner<Flight>;
  /** The addresses of each host's processes. */
  readonly addresses: readonly (readonly Address[])[];
  /** By address: the index of the process's host, and its index in that host's `members`. */
  readonly hostOf: readonly number[];
  readonly slotOf: readonly number[];
  private domains = 0;
  /** The `state` of every member of every host, and where each host's begin. Checks read them constantly. */
  private readonly memberStates: number[] = [];
  private readonly firstStates: number[] = [];

  constructor(model: Model) {
    this.model = model;
    this.fingerprinter = new Fingerprinter(model.unorderedCollections, instancesInConfigs(model));
    this.values = this.createInterner();
    this.hosts = this.createInterner();
    this.inputs = this.createInterner();
    this.flights = this.createInterner();
    this.hostOf = model.processes.map(({ host }) => host);
    this.addresses = model.hosts.map((_, index) =>
      [...this.hostOf.keys()].filter((address) => this.hostOf[address] === index),
    );
    this.slotOf = this.hostOf.map((host, address) => this.addresses[host]!.indexOf(address));
  }

  createInterner<Entry>(): Interner<Entry> {
    return new Interner<Entry>(this.fingerprinter, this.domains++);
  }

  /** The value is copied if it is new, so the caller may go on changing it. */
  valueId(value: unknown): number {
    return this.values.idOf(value, () => clonePlainParts(value));
  }

  hostId(host: HostState): number {
    return this.hosts.idOf(host, () => {
      this.firstStates.push(this.memberStates.length);
      for (const { state } of host.members) this.memberStates.push(state);
      return host;
    });
  }

  inputId(input: Input): number {
    return this.inputs.idOf(input, () => clonePlainParts(input));
  }

  memberOf(host: number, address: Address): Member {
    return this.hosts.entries[host]!.members[this.slotOf[address]!]!;
  }

  /** Returns `memberOf(host, address).state`. */
  stateIdOf(host: number, address: Address): number {
    return this.memberStates[this.firstStates[host]! + this.slotOf[address]!]!;
  }

  /** Returns the flight of messages that have the same sender and receiver. */
  flightId(messages: readonly number[]): number {
    const head = messages[0]!;
    const rest = messages.length === 1 ? NONE : this.flightId(messages.slice(1));
    return this.flights.idOf(messages, () => {
      const { from, address: to } = this.inputs.entries[head] as Input & { kind: "message" };
      const link = this.model.isOrdered(from, to) ? from * this.hostOf.length + to : NONE;
      return { messages, head, rest, to, host: this.hostOf[to]!, link, extended: undefined };
    });
  }

  /** Returns the flight of an ordered link after one more message has been sent. */
  extend(id: number, message: number): number {
    const flight = this.flights.entries[id]!;
    flight.extended ??= new Map();
    let longer = flight.extended.get(message);
    if (longer === undefined) {
      longer = this.flightId([...flight.messages, message]);
      flight.extended.set(message, longer);
    }
    return longer;
  }
}

function instancesInConfigs({ processes }: Model): Set<unknown> {
  const instances = new Set<unknown>();
  findValue(
    processes.map(({ config }) => config),
    (value) => {
      if (!isPlain(value)) instances.add(value);
      return false;
    },
  );
  return instances;
}
