// Own process: it imports other test files, and changes where they run.
await import('./everything-on-disk.ts')
await Promise.all(
  [
    'declared.slow',
    'online',
    'dry-run',
    'rolling.slow',
    'rolling-changes.slow',
    'undeclared.slow',
    'added-projection',
  ].map((name) => import(`../migrations/${name}.test.ts`)),
)
