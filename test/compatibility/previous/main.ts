/** `pnpm check:previous` checks this checkout against the last release: its promise, or with `--costs` what programs cost. */
if (process.argv.includes('--costs')) await import('./check-costs.ts')
else await import('./check-promise.ts')
