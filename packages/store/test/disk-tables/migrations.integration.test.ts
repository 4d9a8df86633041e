await import('./everything-on-disk.ts')
await Promise.all(
  ['declared', 'online', 'dry-run', 'rolling', 'rolling-changes', 'undeclared', 'added-projection'].map(
    (name) => import(`../migrations/${name}.test.ts`),
  ),
)
