/** Helpers that imitate the journals of other versions. */

/**
 * Removes the checksums, as in older versions, so that a test can edit lines without making them look
 * damaged.
 */
export const withoutChecksums = (journal: string): string => journal.replaceAll(/,"checksum":"\w+"/g, "");
