import { join } from 'node:path'

/** Where the runner keeps what it derives: bundles and the compile cache. */
export const cacheDirectory = join(import.meta.dirname, '..', '..', 'node_modules', '.cache', 'tests')

/**
 * The libraries that almost every test imports, each with the file that holds all of its modules. tap leaves its own frames out of
 * stack traces, and recognizes them by `node_modules/@tapjs` in the path.
 */
export const bundles: ReadonlyMap<string, string> = new Map([
  ['tap', join(cacheDirectory, 'node_modules', '@tapjs', 'tap.mjs')],
  // `pnpm test:newest-zod` brings its own.
  ...(process.env['QUORATE_TEST_ZOD'] === undefined
    ? [['zod', join(cacheDirectory, 'zod.mjs')] as const]
    : []),
])
