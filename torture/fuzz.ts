/** `pnpm fuzz frames`: sends a node what no honest peer would. docs/testing.md describes it. */
if (process.argv[2] === 'frames') await import('./frames/command.ts')
else {
  process.stderr.write('missing or unknown target; choose one of: frames\n')
  process.exitCode = 1
}
