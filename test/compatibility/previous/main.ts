/** `pnpm check:previous` compares this checkout with a release: by that release's tests, or with `--costs` by what programs cost. */
if (process.argv.includes('--costs')) await import('./check-costs.ts')
else await import('./check-tests.ts')
