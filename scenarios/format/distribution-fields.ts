/** Schemas for quantities that may be a constant or a distribution. */

import { distributionOf } from "./distribution-field.ts";
import { FACTOR, SIZE, TIME } from "./quantity.ts";

export const TIMES = distributionOf(TIME, "timeDistribution");

export const SIZES = distributionOf(SIZE, "sizeDistribution");

export const FACTORS = distributionOf(FACTOR, "factorDistribution");
