/** What commands and programs do when they are not told otherwise. */

/** Half the width of an interval that is narrow enough, as a share; and how closely a capacity is searched. */
export const PRECISION = 0.02;
/** Runs of each point of a sweep, and searches for a capacity, with seeds of their own. */
export const SEEDS = 3;
/** Of each variant that is compared. */
export const REPLICATIONS = { replicationsMin: 5, replicationsMax: 30 } as const;
/** Of a sweep over constants: how much less and more of each, and runs of each. */
export const SENSITIVITY = { share: 0.2, seeds: 2 } as const;

/** Runs that are in a queue at a time. More wait with who asks for them, and take memory there once they are handed over. */
export const QUEUED = 400;

/** The system of a scenario, case or campaign that names none. */
export const DEFAULT_SYSTEM = "boki";
