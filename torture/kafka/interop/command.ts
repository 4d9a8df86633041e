/** `pnpm interop`: our checks with other projects' clients and tools, or with `--suites` the clients' own tests. */
await(process.argv.includes('--suites') ? import('../suites/command.ts') : import('./run-checks.ts'))
