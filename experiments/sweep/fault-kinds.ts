/** The columns of a fault matrix. */

/** Each kind of fault, with the fields that it has in a scenario besides its target. */
export const MATRIX_KINDS: Readonly<Record<string, { readonly label: string; readonly fields?: string }>> = {
  crash: { label: "crash" },
  pause: { label: "pause" },
  partition: { label: "partition" },
  delay: { label: "50 ms delay", fields: "by: 50ms" },
  packetLoss: { label: "5% packet loss", fields: "share: 5%" },
  loss: { label: "5% message loss", fields: "share: 5%" },
  slowCpu: { label: "10× slower CPU", fields: "factor: 10x" },
  disk: { label: "10× slower disk", fields: "slow: 10x" },
};
