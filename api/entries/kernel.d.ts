// The source in a clone, and the build in the package (docs/contributing.md, "The package").
export * from "#api/kernel";
