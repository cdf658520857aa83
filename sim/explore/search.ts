import type { Model } from "./model.ts";
import type { SearchOptions, SearchResult } from "./result.ts";

export function search(_model: Model, _options: SearchOptions): SearchResult {
  throw new Error("the search is not implemented");
}
