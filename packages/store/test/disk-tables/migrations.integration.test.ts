// Own process: it imports other test files, and changes where they run.
await import('./everything-on-disk.ts')
await Promise.all(
  ['declared', 'online', 'dry-run', 'rolling', 'rolling-changes.slow', 'undeclared', 'added-projection'].map(
    (name) => import(`../migrations/${name}.test.ts`),
  ),
)
