/**
 * The programs that bokisim is compared with. Each runs in a separate process and times itself. A missing
 * peer is reported as not installed and does not fail the benchmark.
 */

import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, statSync } from "node:fs";
import { join } from "node:path";
import type { Contender, Round } from "./suite.ts";

const PEERS = join(import.meta.dirname, "peers");
export const BUILD: string = join(import.meta.dirname, "build");
const COMPILER = process.env.CXX ?? "g++";

type Mode = "hold" | "phold" | "mm1";

/** Plain C++ with std::priority_queue and no framework, as a speed baseline. */
export function cpp(mode: Mode, pending: number, count: number): Contender {
  return {
    program: "C++ priority_queue",
    round() {
      const program = cppProgram("hold");
      return program === undefined ? undefined : roundOf(program, [mode, String(pending), String(count)]);
    },
  };
}

/**
 * Runs Porcupine's algorithm on a history file. The result is 1 (linearizable), 0 (not linearizable) or -1
 * (limit reached).
 */
export function wgl(object: "register" | "kv", file: string, configurationsMax: number): Contender {
  return {
    program: "Porcupine's algorithm, C++",
    round() {
      const program = cppProgram("wgl");
      return program === undefined ? undefined : roundOf(program, [object, file, String(configurationsMax)]);
    },
  };
}

/**
 * SimPy, version 2 as Debian 12 ships it (python3-simpy) or a later one, with a Python process per activity.
 */
export function simpy(mode: Mode, pending: number, count: number): Contender {
  return {
    program: "SimPy",
    round() {
      const python = pythonWithSimpy();
      const script = join(PEERS, "hold_simpy.py");
      return python === undefined
        ? undefined
        : roundOf(python, [script, mode, String(pending), String(count)]);
    },
  };
}

/** The `echo` program in SimGrid (Debian's libsimgrid-dev), for this many simulated seconds. */
export function simgrid(seconds: number): Contender {
  return echoPeer("SimGrid", "echo_simgrid", { header: "simgrid/s4u.hpp", names: ["simgrid"] }, seconds);
}

/** The `echo` program in ns-3 (Debian's libns3-dev), for this many simulated seconds. */
export function ns3(seconds: number): Contender {
  const names = ["core", "network", "internet", "point-to-point"].map((module) => `ns3-${module}`);
  return echoPeer("ns-3", "echo_ns3", { header: "ns3/core-module.h", names }, seconds);
}

/** The libraries that a C++ program links with, and a header that shows whether they are installed. */
interface Libraries {
  readonly header: string;
  readonly names: readonly string[];
}

function echoPeer(program: string, source: string, libraries: Libraries, seconds: number): Contender {
  return {
    program,
    round() {
      const executable = cppProgram(source, libraries);
      return executable === undefined ? undefined : roundOf(executable, [String(seconds)]);
    },
  };
}

/** Runs a peer, which prints one line: the count, the CPU seconds and the result to check. */
export function roundOf(program: string, parameters: string[]): Round {
  const { stdout, stderr, status } = spawnSync(program, parameters, { encoding: "utf8" });
  const [count, cpuSeconds, result] = stdout.split(" ").map(Number);
  if (status !== 0 || result === undefined)
    throw new Error(`${program} ${parameters.join(" ")} failed: ${stderr}`);
  return { count: count!, cpuSeconds: cpuSeconds!, result };
}

const builtCpp = new Map<string, string | undefined>();

/**
 * Compiles a peer with `$CXX` or g++ if its source has changed. Returns undefined if the compiler or the
 * libraries are missing.
 */
function cppProgram(name: string, libraries?: Libraries): string | undefined {
  if (builtCpp.has(name)) return builtCpp.get(name);
  if (libraries !== undefined && !hasHeader(libraries.header)) {
    builtCpp.set(name, undefined);
    return undefined;
  }
  const source = join(PEERS, `${name}.cpp`);
  const program = join(BUILD, name);
  if (!existsSync(program) || statSync(program).mtimeMs < statSync(source).mtimeMs) {
    mkdirSync(BUILD, { recursive: true });
    const links = (libraries?.names ?? []).map((library) => `-l${library}`);
    const { error, status, stderr } = spawnSync(COMPILER, ["-O3", "-o", program, source, ...links], {
      encoding: "utf8",
    });
    if (error !== undefined) {
      builtCpp.set(name, undefined);
      return undefined;
    }
    if (status !== 0) throw new Error(`g++ cannot compile ${source}: ${stderr}`);
  }
  builtCpp.set(name, program);
  return program;
}

function hasHeader(header: string): boolean {
  const input = `#if !__has_include(<${header}>)\n#error\n#endif\n`;
  return spawnSync(COMPILER, ["-E", "-x", "c++", "-"], { input }).status === 0;
}

let foundPython: string | undefined | "untried" = "untried";

function pythonWithSimpy(): string | undefined {
  if (foundPython === "untried") {
    // Try the system Python first, because it sees the distribution's SimPy package.
    foundPython = ["/usr/bin/python3", "python3"].find(
      (python) =>
        spawnSync(python, ["-c", "try:\n import simpy\nexcept ImportError:\n import SimPy"]).status === 0,
    );
  }
  return foundPython;
}
