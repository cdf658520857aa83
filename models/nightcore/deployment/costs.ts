/**
 * The CPU time of Nightcore's work on a c5 instance, and the sizes of its messages. Protocol files never
 * mention these. A scenario may override any cost by name. docs/reference/costs.md is generated from the
 * table below. The costs of application code are in models/applications/cost-table.ts.
 */

import { type CpuSplit, charge, PIPES, RUNTIME, TCP, WAKE_UPS } from "../../../sim/cpu-kinds.ts";
import type { CostModel } from "../../../sim/machine.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import type { Language } from "../../applications/application.ts";
import { sizeBytes as applicationBytes, idleOf } from "../../applications/costs.ts";
import { MACHINE_COST_SETTINGS } from "../../system/constants/hardware.ts";
import { assumed, fitted, measured } from "../../system/constants/provenance.ts";
import { cost, defaultsOf } from "../../system/settings.ts";
import type { ENGINE_WORK } from "../engine/state.ts";
import type { NightcoreConfig } from "../protocol/config.ts";
import {
  CHANNEL_MESSAGE_BYTES,
  GATEWAY_HEADER_BYTES,
  INLINE_BYTES_MAX,
  type NightcoreMessage,
} from "../protocol/messages.ts";
import { WORKER_WORK } from "../worker/state.ts";

/** CPU times in nanoseconds. */
export const COST_SETTINGS = {
  pipeRead: cost(700, "Read one message of 1,024 bytes from a pipe.", assumed("A system call and a copy.")),
  pipeWrite: cost(800, "Write one message to a pipe.", assumed("A system call and a copy.")),
  wakeReader: cost(
    700,
    "The writer's part of waking the reader of a pipe.",
    assumed("The run queue's lock and an interrupt."),
  ),
  eventLoop: cost(
    500,
    "Each message at an event loop.",
    assumed("A part of `epoll_wait`, the callback and a copy."),
  ),
  socketExtra: cost(
    4_800,
    "Extra time at each end if a channel is a socket instead of a pipe.",
    assumed("Half the difference between unverified estimates for 1 KiB over gRPC and over a pipe."),
  ),
  dispatch: cost(
    1_300,
    "Engine: accept a call and find a worker for it.",
    assumed("The released code takes 14 locks and makes 3 copies."),
  ),
  finish: cost(
    1_100,
    "Engine: complete a call and free its worker.",
    assumed("The released code takes 12 locks and makes 1 copy."),
  ),
  handOff: cost(
    800,
    "Give a message to another I/O thread.",
    assumed("A queue and an eventfd, the sender's side."),
  ),
  ...MACHINE_COST_SETTINGS,
  gatewayRequest: cost(
    5_000,
    "Gateway: process a request.",
    assumed("HTTP parsing and bookkeeping under a global lock."),
  ),
  gatewayReply: cost(2_000, "Gateway: process a reply.", assumed("Bookkeeping and formatting the headers.")),
  fileCreate: cost(
    25_000,
    "Create and map the tmpfs file of a payload above 960 bytes.",
    measured("As cold code, with a file of 1,700 bytes; scaled by 0.61."),
  ),
  filePerByteWritten: cost(
    2,
    "Each byte written to that file.",
    measured("In a loop, with files of 1,700 and 4,700 bytes."),
  ),
  fileRead: cost(22_000, "Open and map that file for reading.", measured("As `fileCreate`.")),
  filePerByteRead: cost(0.4, "Each byte read from that file.", measured("As `filePerByteWritten`.")),
  fileRemove: cost(19_000, "Remove that file.", measured("As `fileCreate`.")),
  channelCreate: cost(
    20_000,
    "Create and open the two pipes of a worker.",
    assumed("A few file system calls."),
  ),
  firstCallCpp: cost(
    3_000_000,
    "The first call of a C++ worker: lazy binding, page faults and connections to stores.",
    fitted("How worker pools grow at the start of the published runs."),
  ),
  firstCallShared: cost(
    300_000,
    "The first call of a worker in a process that has already run others.",
    fitted("Chosen together with `firstCallCpp`."),
  ),
  nestedPipe: cost(
    10_000,
    "Create, open, close and remove the pipe of one nested call.",
    assumed("Four file system calls."),
  ),
  libraryCpp: cost(300, "Worker library in C++, each message.", assumed("Filling or reading a header.")),
  libraryGo: cost(1_200, "Worker library in Go, each message.", assumed("A channel and a goroutine switch.")),
  libraryNode: cost(
    8_000,
    "Worker library in Node.js, each message.",
    assumed("A turn of the event loop, and a call between C++ and JavaScript."),
  ),
  libraryPython: cost(
    20_000,
    "Worker library in Python, each message.",
    assumed("A turn of asyncio, and building objects."),
  ),
  launchCpp: cost(
    7_000_000,
    "Start a C++ worker, after `launchDelay`.",
    measured("The tenth percentile of 144 launches on an idle server, in the authors' logs."),
  ),
  launchShared: cost(
    100_000,
    "Start one more worker in an existing process.",
    assumed("Its pipes, and a goroutine or handler."),
  ),
  control: cost(
    2_000,
    "A handshake, a timer or an exit notification.",
    assumed("These are rare, so the value hardly matters."),
  ),
};

export const COSTS = defaultsOf(COST_SETTINGS);

export type CostName = keyof typeof COSTS;
export type Costs = { readonly [Name in CostName]: number };

const LIBRARY: Readonly<Record<Language, CostName>> = {
  cpp: "libraryCpp",
  go: "libraryGo",
  node: "libraryNode",
  python: "libraryPython",
};

/**
 * Returns a message's size on the wire. In this and the following switches, the most frequent kinds come
 * first.
 */
export function sizeBytes(message: NightcoreMessage): Bytes {
  switch (message.kind) {
    case "storeRequest":
    case "storeReply":
    case "httpRequest":
    case "httpResponse":
    case "publish":
    case "deliver":
    case "acknowledge":
    case "closed":
      return applicationBytes(message);
    case "externalCall":
      return GATEWAY_HEADER_BYTES + message.inputBytes;
    case "externalDone":
      return GATEWAY_HEADER_BYTES + message.output.bytes;
    case "engineHello":
      return GATEWAY_HEADER_BYTES;
    default:
      // Messages on a channel have a fixed size, whatever their payload.
      return CHANNEL_MESSAGE_BYTES;
  }
}

/**
 * Returns the CPU time to send or receive a message, excluding its processing: `channel` on a message
 * channel, or `tcp` plus a cost per byte on the network.
 */
function transportNanos(
  costs: Costs,
  channel: ChannelCost,
  tcp: Nanos,
  message: NightcoreMessage,
  split: CpuSplit | undefined,
): Nanos {
  switch (message.kind) {
    case "invoke":
    case "done":
    case "dispatch":
    case "returned":
      return onChannel(channel, split);
    case "storeRequest":
    case "storeReply":
    case "httpRequest":
    case "httpResponse":
    case "externalCall":
    case "externalDone":
    case "engineHello":
    case "publish":
    case "deliver":
    case "acknowledge":
      return charge(split, TCP, tcp + costs.perByte * sizeBytes(message));
    default:
      return costs.control;
  }
}

/** The CPU time to read or write one message on a message channel, and the part of it that wakes the reader. */
interface ChannelCost {
  readonly nanos: Nanos;
  readonly wakeNanos: Nanos;
}

const NO_CHANNEL: ChannelCost = { nanos: 0, wakeNanos: 0 };

function onChannel({ nanos, wakeNanos }: ChannelCost, split: CpuSplit | undefined): Nanos {
  charge(split, PIPES, nanos - wakeNanos);
  charge(split, WAKE_UPS, wakeNanos);
  return nanos;
}

/** Returns the CPU time to read and to write one message on a message channel. */
function channelNanos(
  costs: Costs,
  { socketChannels }: Pick<NightcoreConfig, "socketChannels">,
): { readonly read: ChannelCost; readonly write: ChannelCost } {
  const socket = socketChannels ? costs.socketExtra : 0;
  return {
    read: { nanos: costs.pipeRead + socket, wakeNanos: 0 },
    write: { nanos: costs.pipeWrite + costs.wakeReader + socket, wakeNanos: costs.wakeReader },
  };
}

export function gatewayCosts(costs: Costs): CostModel<NightcoreMessage> {
  return {
    receiveNanos(message, split) {
      const transport = transportNanos(costs, NO_CHANNEL, costs.tcpReceive, message, split);
      const { kind } = message;
      if (kind === "httpRequest") return transport + costs.gatewayRequest;
      return kind === "externalDone" ? transport + costs.gatewayReply : transport;
    },
    sendNanos: (message, split) => transportNanos(costs, NO_CHANNEL, costs.tcpSend, message, split),
    timerNanos: () => costs.control,
    workNanos: () => 0,
    cpuKind: RUNTIME,
    sizeBytes,
  };
}

export function engineCosts(
  costs: Costs,
  settings: Pick<NightcoreConfig, "socketChannels">,
): CostModel<NightcoreMessage> {
  const { read, write } = channelNanos(costs, settings);
  return {
    receiveNanos(message, split) {
      switch (message.kind) {
        case "invoke":
          return onChannel(read, split) + costs.eventLoop + costs.dispatch;
        case "done":
          return onChannel(read, split) + costs.eventLoop + costs.finish;
        case "externalCall":
          return charge(split, TCP, costs.tcpReceive + costs.perByte * sizeBytes(message)) + costs.dispatch;
        default:
          return transportNanos(costs, read, costs.tcpReceive, message, split);
      }
    },
    sendNanos: (message, split) => transportNanos(costs, write, costs.tcpSend, message, split),
    timerNanos: () => costs.control,
    workNanos: (kind, amount, split) => charge(split, PIPES, channelWork(costs, kind, amount) ?? 0),
    cpuKind: RUNTIME,
    sizeBytes,
  };
}

/**
 * Returns the cost model of a function process. Channel messages also cost the worker library's overhead.
 * `applicationNanos` gives the cost of the function's own code and its store clients.
 */
export function workerCosts(
  costs: Costs,
  settings: Pick<NightcoreConfig, "socketChannels">,
  language: Language,
  applicationNanos: CostModel["workNanos"],
): CostModel<NightcoreMessage> {
  const { read, write } = channelNanos(costs, settings);
  const library = costs[LIBRARY[language]];
  const launch = language === "cpp" ? costs.launchCpp : costs.launchShared;
  const firstCall = language === "cpp" ? costs.firstCallCpp : costs.firstCallShared;
  return {
    receiveNanos(message, split) {
      switch (message.kind) {
        case "dispatch":
          return (
            onChannel(read, split) +
            library +
            payload(message.inputBytes, costs.fileRead, costs.filePerByteRead, split)
          );
        case "returned":
          return (
            onChannel(read, split) +
            library +
            payload(message.output.bytes, costs.fileRead + costs.fileRemove, costs.filePerByteRead, split)
          );
        case "storeReply":
          return charge(split, TCP, costs.tcpReceive + costs.perByte * applicationBytes(message));
        case "startWorker":
          return costs.control + launch;
        default:
          return transportNanos(costs, read, costs.tcpReceive, message, split);
      }
    },
    sendNanos(message, split) {
      switch (message.kind) {
        case "invoke":
          return (
            onChannel(write, split) +
            library +
            payload(message.inputBytes, costs.fileCreate, costs.filePerByteWritten, split)
          );
        case "done":
          return (
            onChannel(write, split) +
            library +
            payload(message.output.bytes, costs.fileCreate, costs.filePerByteWritten, split)
          );
        case "storeRequest":
          return charge(split, TCP, costs.tcpSend + costs.perByte * applicationBytes(message));
        default:
          return transportNanos(costs, write, costs.tcpSend, message, split);
      }
    },
    timerNanos: () => 0,
    workNanos(kind, amount, split) {
      if (kind === WORKER_WORK.firstCall) return firstCall * amount;
      const nanos = channelWork(costs, kind, amount);
      return nanos === undefined ? applicationNanos(kind, amount, split) : charge(split, PIPES, nanos);
    },
    cpuKind: RUNTIME,
    sizeBytes,
    ...idleOf(costs, language),
  };
}

/** Returns the extra CPU time for a payload that is too large for its message and goes through a file. */
function payload(bytes: Bytes, perFile: Nanos, perByte: number, split: CpuSplit | undefined): Nanos {
  return bytes > INLINE_BYTES_MAX ? charge(split, PIPES, perFile + perByte * bytes) : 0;
}

export function launcherCosts(costs: Costs): CostModel<NightcoreMessage> {
  return {
    receiveNanos: (message, split) => transportNanos(costs, NO_CHANNEL, costs.tcpReceive, message, split),
    sendNanos: (message, split) => transportNanos(costs, NO_CHANNEL, costs.tcpSend, message, split),
    timerNanos: () => costs.control,
    workNanos: () => 0,
    cpuKind: RUNTIME,
    sizeBytes,
  };
}

type ChannelWork = (typeof ENGINE_WORK)[keyof typeof ENGINE_WORK] | typeof WORKER_WORK.nestedPipe;

/** Returns the CPU time of the runtime's work on pipes and files, or undefined for any other kind. */
function channelWork(costs: Costs, kind: string, amount: number): Nanos | undefined {
  switch (kind as ChannelWork) {
    case "createChannel":
      return costs.channelCreate * amount;
    case "createFile":
      return costs.fileCreate + costs.filePerByteWritten * amount;
    case "readFile":
      return costs.fileRead + costs.filePerByteRead * amount;
    case "removeFile":
      return costs.fileRemove * amount;
    case "nestedPipe":
      return costs.nestedPipe * amount;
    default:
      return undefined;
  }
}
