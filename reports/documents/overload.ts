/** Latencies of what a system does not keep up with say how long the run was, and little else: told wherever they are shown or compared. */
export const overloadSentence = (where: string): string =>
  `${where} the simulated system does not serve all that is offered, and its latencies depend on the length of the run.`;
