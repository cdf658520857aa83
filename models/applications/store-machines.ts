/**
 * Selects the state machine for a store: a model that holds data if its kind has one (models/stores/), and
 * otherwise the simple store, which only costs time.
 */

import type { Address, Machine } from "../../sim/machine.ts";
import { type DynamodbConfig, dynamodb } from "../stores/dynamodb.ts";
import { type MongodbConfig, mongodb } from "../stores/mongodb.ts";
import { mongodbSecondary } from "../stores/mongodb-secondary.ts";
import { type BrokerConfig, pulsar } from "../stores/pulsar.ts";
import { bookie } from "../stores/pulsar-bookie.ts";
import { sqs } from "../stores/sqs.ts";
import { store } from "../stores/store.ts";
import type { StoreKind, StoreSpec } from "./application.ts";
import type { ClusterConfig } from "./deployment.ts";
import type { ApplicationMessage } from "./messages.ts";

// biome-ignore lint/suspicious/noExplicitAny: each has a state and a configuration of its own.
type StoreMachine = Machine<any, any, ApplicationMessage, any>;

const DATA_STORES: { readonly [Kind in StoreKind]?: StoreMachine } = {
  dynamodb,
  mongodb,
  mongodbSecondary,
  sqs,
  pulsar,
  bookkeeper: bookie,
};

export const storeMachine = (kind: StoreKind): StoreMachine => DATA_STORES[kind] ?? store;

/**
 * Returns a store's configuration, including the addresses of its replicas. `addresses` is parallel to
 * `stores`.
 */
export function storeConfig(
  spec: StoreSpec,
  stores: readonly StoreSpec[],
  addresses: readonly Address[],
  { dynamodbTableLimits }: ClusterConfig,
): MongodbConfig | BrokerConfig | DynamodbConfig | undefined {
  const { kind } = spec;
  const ofKind = (other: StoreKind) => addresses.filter((_, i) => stores[i]!.kind === other);
  if (kind === "mongodb") return { secondaries: ofKind("mongodbSecondary") };
  if (kind === "pulsar") return { bookies: ofKind("bookkeeper") };
  return kind === "dynamodb" ? { items: spec.items, hasTableLimits: dynamodbTableLimits } : undefined;
}
