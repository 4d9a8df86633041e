import { parseArgs } from 'node:util'
import type { Suite } from './select.ts'

/** The runner's command line. */
export interface Arguments {
  readonly suite: Suite
  readonly paths: readonly string[]
  readonly jobs: number | undefined
  readonly isReversed: boolean
}

const usage = `Usage: pnpm test [--integration | --all] [--jobs N] [--reverse] [PATH...]

Runs the unit tests below each PATH, or all of them. A file that is named always runs.

  --integration  run the slow and integration tests instead
  --all          run both suites
  --jobs N       run N processes at once (default: one for each core that has a GiB of free memory, and more while a core is idle)
  --reverse      run the files of each process in reverse order`

/** Prints `message`, and exits with the code of a wrong command line. */
export function refuse(message: string): never {
  console.error(message)
  process.exit(2)
}

/** Reads this process's arguments. It exits after `--help` and after a mistake. */
export function readArguments(): Arguments {
  const flag = { type: 'boolean', default: false } as const
  const options = {
    integration: flag,
    all: flag,
    reverse: flag,
    help: flag,
    jobs: { type: 'string' },
  } as const
  try {
    const { values, positionals } = parseArgs({ allowPositionals: true, options })
    if (values.help) {
      console.log(usage)
      process.exit(0)
    }
    if (values.jobs !== undefined && !/^[1-9]\d*$/.test(values.jobs))
      throw new Error('--jobs must be an integer of at least 1')
    return {
      suite: values.all ? 'all' : values.integration ? 'integration' : 'unit',
      paths: positionals,
      jobs: values.jobs === undefined ? undefined : Number(values.jobs),
      isReversed: values.reverse,
    }
  } catch (error) {
    return refuse(`${(error as Error).message}\n\n${usage}`)
  }
}
