// Own process: it imports other test files, and changes where they run.
await import('./everything-on-disk.ts')
await Promise.all(
  ['tables', 'indexes', 'narrow-queries', 'random-commands.slow'].map(
    (name) => import(`../state-machine/${name}.test.ts`),
  ),
)
