/** Defaults shared by the commands and the programmatic API. */

/**
 * The target half-width of a confidence interval, as a fraction of the mean. Also the precision of a capacity
 * search.
 */
export const PRECISION = 0.02;
/** The number of seeds per sweep point and per capacity search. */
export const SEEDS = 3;
/** A fault matrix has many cells, whose runs are long. */
export const MATRIX_SEEDS = 1;
/** The range of replications per variant in a comparison. */
export const REPLICATIONS = { replicationsMin: 5, replicationsMax: 30 } as const;
/**
 * For a sensitivity analysis: the fraction by which each constant is varied up and down, and the seeds per
 * value.
 */
export const SENSITIVITY = { share: 0.2, seeds: 2 } as const;

/**
 * The maximum number of runs in a distributed queue. Further runs wait in the submitting process, because
 * each submitted run uses memory there.
 */
export const QUEUED = 400;

/** The system of a scenario, case or campaign that names none. */
export const DEFAULT_SYSTEM = "boki";
