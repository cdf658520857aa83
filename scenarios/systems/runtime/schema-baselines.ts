/**
 * The scenario sections of the baseline systems that Nightcore is compared with (docs/models/baselines.md).
 */

import { LAMBDA_SETTINGS, OPENFAAS_SETTINGS, RPC_SETTINGS } from "../../../models/baselines/config.ts";
import { sectionOf } from "../../format/setting-fields.ts";

export const rpcFields = sectionOf(
  RPC_SETTINGS,
  "Settings of `system: rpc`: containerised RPC servers, one per function and node; see docs/models/baselines.md.",
);

export const openFaasFields = sectionOf(
  OPENFAAS_SETTINGS,
  "Settings of `system: openfaas`: a gateway, and a watchdog in front of each function; see docs/models/baselines.md.",
);

export const lambdaFields = sectionOf(
  LAMBDA_SETTINGS,
  "Settings of `system: lambda`: a front end modelled only as a delay, and one execution environment per call; see docs/models/baselines.md.",
);
