/** The version that results record. Digests are comparable within one minor version. */
import manifest from "../package.json" with { type: "json" };

export const BOKISIM_VERSION: string = manifest.version;
