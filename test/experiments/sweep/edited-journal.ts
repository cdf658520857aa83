/** Journals as other versions would have written them. */

/** Of a version that had none: what a test changes in such a journal is not taken for damage. */
export const withoutChecksums = (journal: string): string => journal.replaceAll(/,"checksum":"\w+"/g, "");
