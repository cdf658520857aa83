/** Service times of the stores and queues that Boki is compared with. docs/reference/costs.md lists them. */

import type { Distribution } from "../../sim/random/distribution.ts";
import { MICROSECOND, MILLISECOND } from "../../sim/units.ts";
import { fitted, fromSource } from "../system/constants/provenance.ts";
import { count, defaultsOf, time, times } from "../system/settings.ts";

/** One request in 250 is slow, as if it hit a busy node or a partition that is being moved. */
const dynamodbTime = (median: number): Distribution => ({
  kind: "mixture",
  weights: [249, 1],
  parts: [
    { kind: "lognormal", median, sigma: 0.35 },
    { kind: "exponential", mean: 30 * MILLISECOND, floor: median },
  ],
});

export const STORE_CONSTANTS = {
  dynamodbRead: times(
    dynamodbTime(2.5 * MILLISECOND),
    "DynamoDB: a get or a query.",
    fitted("Differences between the published workflow latencies."),
  ),
  dynamodbWrite: times(
    dynamodbTime(3.6 * MILLISECOND),
    "DynamoDB: an update or a delete.",
    fitted("Differences between the published workflow latencies."),
  ),
  dynamodbScan: times(
    { kind: "lognormal", median: 6 * MILLISECOND, sigma: 0.05 },
    "DynamoDB: a scan.",
    fitted("Differences between the published workflow latencies."),
  ),
  dynamodbScanItem: time(
    80 * MICROSECOND,
    "DynamoDB: each item that a scan examines.",
    fitted("Differences between the published workflow latencies."),
  ),
  dynamodbKeyReads: count(
    3_000,
    "DynamoDB: the most gets and queries of one partition key in a second.",
    fromSource("The limit of a partition in the DynamoDB Developer Guide, for items of up to 4 KB."),
  ),
  dynamodbKeyWrites: count(
    1_000,
    "DynamoDB: the most updates and deletes of one partition key in a second.",
    fromSource("The same, for items of up to 1 KB."),
  ),
  dynamodbTableReads: count(
    12_000,
    "DynamoDB: the most reads of one table in a second, with `cluster.dynamodbTableLimits`.",
    fromSource("The limit of a new on-demand table in the DynamoDB Developer Guide."),
  ),
  dynamodbTableWrites: count(
    4_000,
    "DynamoDB: the most writes to one table in a second, with `cluster.dynamodbTableLimits`.",
    fromSource("The same."),
  ),

  secondaryWrite: times(
    { kind: "lognormal", median: 700 * MICROSECOND, sigma: 0.3 },
    "MongoDB secondary: apply a batch of changes and write the journal.",
    fitted("The otherwise unexplained part of the published median of a Retwis post."),
  ),

  brokerCheck: time(
    10 * MILLISECOND,
    "Pulsar broker: the pause before it looks for new messages again.",
    fromSource("`managedLedgerNewEntriesCheckDelayInMillis`"),
  ),
  bookieGroupWait: time(
    MILLISECOND,
    "BookKeeper: how long an entry waits for others to share its sync.",
    fromSource("`journalMaxGroupWaitMSec`"),
  ),
  bookieSync: times(
    { kind: "lognormal", median: 650 * MICROSECOND, sigma: 0.35 },
    "BookKeeper: a sync of the growing journal file.",
    fitted("The published Pulsar push latencies."),
  ),
  bookieCollectionEntries: count(
    11_000,
    "BookKeeper: entries between two garbage collections.",
    fitted("The published Pulsar tails."),
  ),
  bookieCollection: times(
    { kind: "lognormal", median: 11 * MILLISECOND, sigma: 0.3 },
    "BookKeeper: the pause of a garbage collection.",
    fitted("The published Pulsar tails. Pulsar's options ask Java for pauses of 10 ms."),
  ),

  sqsRequest: times(
    {
      kind: "mixture",
      weights: [0.93, 0.07],
      parts: [
        { kind: "lognormal", median: 4.45 * MILLISECOND, sigma: 0.1 },
        { kind: "lognormal", median: 25 * MILLISECOND, sigma: 0.6 },
      ],
    },
    "SQS: the time until a request takes effect.",
    fitted("The published SQS latencies."),
  ),
  sqsResponse: times(
    { kind: "lognormal", median: 0.5 * MILLISECOND, sigma: 0.2 },
    "SQS: the time from then until the response.",
    fitted("The published SQS latencies."),
  ),
  sqsHandOver: times(
    { kind: "lognormal", median: 0.7 * MILLISECOND, sigma: 0.2 },
    "SQS: extra time for a receive that waited.",
    fitted("The published SQS latencies."),
  ),
  sqsConnect: times(
    { kind: "lognormal", median: 3.5 * MILLISECOND, sigma: 0.2 },
    "SQS: open a new HTTPS connection.",
    fitted("The published SQS latencies."),
  ),
};

export const TIMINGS = defaultsOf(STORE_CONSTANTS);
