/** The warning that accompanies latencies of an overloaded system, which mostly reflect the run's length. */
export const overloadSentence = (where: string): string =>
  `${where} the system does not serve all offered requests, so its latencies depend on the length of the run.`;
