await import('./everything-on-disk.ts')
await Promise.all(
  ['tables', 'indexes', 'narrow-queries', 'random-commands'].map(
    (name) => import(`../state-machine/${name}.test.ts`),
  ),
)
