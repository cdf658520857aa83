/** The part of the scenario format that describes the deployment: cluster, boki, network and disk. */

import type { z } from "zod";
import {
  BOKI_DEFAULTS,
  BOKI_SETTINGS,
  type BokiConfig,
  CLUSTER_SETTINGS,
  NETWORK_SETTINGS,
} from "../../../models/boki/protocol/config.ts";
import { networkOf } from "../../format/hardware-fields.ts";
import { sectionOf } from "../../format/setting-fields.ts";

export const clusterFields = sectionOf(
  CLUSTER_SETTINGS,
  "How many processes of each role there are; each has a host of its own.",
);

/** The nodes that replicas of a kind are on, each on another. */
const REPLICAS_ON = {
  metalogReplicas: "sequencers",
  userlogReplicas: "storages",
  indexReplicas: "engines",
} as const;
type Replicas = keyof typeof REPLICAS_ON;

const asManyAs = (kind: Replicas): string =>
  `${BOKI_DEFAULTS[kind]}, or as many as there are ${REPLICAS_ON[kind]}`;

export const bokiFields = (description: string) =>
  sectionOf(BOKI_SETTINGS, description, {
    open: {
      metalogReplicas: asManyAs("metalogReplicas"),
      userlogReplicas: asManyAs("userlogReplicas"),
      indexReplicas: asManyAs("indexReplicas"),
      gatewayBalancing: `${BOKI_DEFAULTS.gatewayBalancing}; random with \`profile: published\``,
    },
  });

/**
 * The settings of Boki where it has so many nodes: replicas that nobody has asked for are no more than those. `profile`: as
 * released, the gateway balances as it does by default.
 */
export function withReplicas(
  fields: z.output<ReturnType<typeof bokiFields>>,
  nodes: Readonly<Record<(typeof REPLICAS_ON)[Replicas], number>>,
  profile: "intended" | "published" = "intended",
): BokiConfig {
  const of = (kind: Replicas): number =>
    fields[kind] ?? Math.min(BOKI_DEFAULTS[kind], nodes[REPLICAS_ON[kind]]);
  return {
    ...fields,
    metalogReplicas: of("metalogReplicas"),
    userlogReplicas: of("userlogReplicas"),
    indexReplicas: of("indexReplicas"),
    gatewayBalancing:
      fields.gatewayBalancing ?? (profile === "published" ? "random" : BOKI_DEFAULTS.gatewayBalancing),
  };
}

export const networkFields = networkOf(NETWORK_SETTINGS);
