/** The baselines for `bokisim explore`, with the same application as Nightcore. */

import {
  APPLICATION_ASSUMPTIONS,
  addRuntime,
  type BuiltRuntime,
  CALLS,
  FUNCTIONS,
  OWN_OUTPUT,
} from "../nightcore/explore/application.ts";
import { type AnyDefinition, defineSystem } from "../system/definition.ts";
import { count, defaultsOf } from "../system/settings.ts";
import { type BaselineConfig, RPC_SETTINGS } from "./config.ts";
import { createLambda } from "./lambda.ts";
import { createOpenFaas } from "./openfaas.ts";
import { BASELINE_ROLES, type Baseline } from "./role-selectors.ts";
import { createRpc } from "./rpc.ts";

const IMMEDIATE = { kind: "constant", value: 0 } as const;

/** The connection pools and the concurrency limit are part of every state, so they are small. */
const POOL_SIZE = 4;

const BUILDERS: Readonly<Record<Baseline, (config: BaselineConfig) => BuiltRuntime>> = {
  rpc(config) {
    const rpc = { ...defaultsOf(RPC_SETTINGS), connections: POOL_SIZE };
    const { simulation, servers } = createRpc({ ...config, rpc });
    return { simulation, entries: servers.map(([first]) => first!) };
  },
  openfaas: (config) =>
    atGateway(
      createOpenFaas({
        ...config,
        openfaas: { gatewayDelay: IMMEDIATE, clientDelayNanos: 0, gatewayLimit: 0 },
      }),
    ),
  lambda: (config) =>
    atGateway(createLambda({ ...config, lambda: { delay: IMMEDIATE, concurrency: POOL_SIZE } })),
};

const atGateway = ({
  simulation,
  gateway,
}: Pick<BuiltRuntime, "simulation"> & { gateway: number }): BuiltRuntime => ({
  simulation,
  entries: FUNCTIONS.map(() => gateway),
});

export const exploredBaseline = (name: Baseline, summary: string): AnyDefinition =>
  defineSystem({
    name,
    summary,
    settings: name === "lambda" ? {} : { nodes: count(1, "Number of worker nodes.", { min: 1, max: 8 }) },
    build(deployment) {
      const { nodes = 1 } = deployment.settings as { readonly nodes?: number };
      return addRuntime(deployment, { nodes, language: "go", workers: 1, payloadBytes: 0 }, (config) =>
        BUILDERS[name]({ ...config, callTimeoutNanos: 0 }),
      );
    },
    operations: CALLS,
    invariants: { ownOutput: OWN_OUTPUT },
    mayCrash: () => Object.fromEntries(BASELINE_ROLES[name].map((role) => [role, Infinity])),
    explore: { orderedLinks: true, assumptions: APPLICATION_ASSUMPTIONS },
  });
