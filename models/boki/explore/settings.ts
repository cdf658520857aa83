/** The settings that determine the size of Boki's core (core.ts). */

import { count, onOff, type ValuesOf } from "../../system/settings.ts";
import { BOKI_SETTINGS } from "../protocol/config.ts";

export const CORE_SETTINGS = {
  sequencers: count(3, "Number of sequencers in a view. All of them replicate the metalog.", {
    min: 1,
    max: 9,
  }),
  spareSequencers: count(0, "Number of spare sequencers outside the first view.", { max: 9 }),
  storages: count(1, "Number of storage nodes. Each of them stores every shard.", { min: 1, max: 9 }),
  engines: count(1, "Number of engines, and therefore of shards.", { min: 1, max: 9 }),
  records: count(2, "Number of records that each engine appends in the first view.", { max: 99 }),
  laterRecords: count(0, "Number of records that each engine appends in every later view.", { max: 99 }),
  reconfigurations: count(0, "Number of view changes that the operator requests.", { max: 9 }),
  sealTailEntries: BOKI_SETTINGS.sealTailEntries,
  shuffle: onOff(false, "Explore every order of a new view's members. When off, the order rotates by one."),
  retransmission: onOff(false, "Run the repair and ping timers, as timeouts. Lost messages require them."),
};

export type CoreSettings = ValuesOf<typeof CORE_SETTINGS>;
