/**
 * Memoizes a dynamic import, so that a command can load its report code while the runs are executing. If the
 * import waited until the end, an update of the package could have removed or replaced the files.
 */
export function preload<Code>(load: () => Promise<Code>): () => Promise<Code> {
  let loading: Promise<Code> | undefined;
  return () => {
    if (loading === undefined) {
      loading = load();
      // Avoids an unhandled rejection. The caller that awaits the import still gets the error.
      loading.catch(() => {});
    }
    return loading;
  };
}
