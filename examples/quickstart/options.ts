import { parseArgs } from 'node:util'
import { securities, type Security } from './security.ts'

/** The command-line options. */
export interface Options {
  /** File of KafkaTopic resources. */
  readonly topics: string
  /** How often the kill sequence runs. */
  readonly rounds: number
  /** Print only the tables and one line per round. */
  readonly quiet: boolean
  /** Leave the cluster running at the end. */
  readonly keep: boolean
  /** How nodes and clients authenticate. */
  readonly security: Security
}

export const usage = `Usage: pnpm start [--topics FILE] [--rounds N] [--quiet] [--keep] [--security MODE]

  --topics FILE  the topics to create: Strimzi KafkaTopic resources in YAML
                 (default: examples/quickstart/topics.yaml)
  --rounds N     run the kill sequence N times and print the failover times (default: 1; 0 skips it,
                 and the store)
  --quiet        print only the tables and one line per round
  --keep         leave the cluster running and print how to use it
  --security MODE
                 mtls: certificates for nodes and clients; scram: a password for clients (default: none)`

/** Reads the command line. @throws Error that says what is wrong with it */
export function parseOptions(argv: readonly string[], defaultTopics: string): Options | 'help' {
  const { values } = parseArgs({
    // pnpm passes a leading "--" through.
    args: argv[0] === '--' ? argv.slice(1) : [...argv],
    options: {
      topics: { type: 'string' },
      rounds: { type: 'string', default: '1' },
      quiet: { type: 'boolean', default: false },
      keep: { type: 'boolean', default: false },
      security: { type: 'string', default: 'none' },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return 'help'
  const rounds = Number(values.rounds)
  if (!Number.isSafeInteger(rounds) || rounds < 0) {
    throw new Error(`--rounds must be an integer of at least 0, not "${values.rounds}"`)
  }
  const security = securities.find((one) => one === values.security)
  if (security === undefined) {
    throw new Error(`--security must be one of ${securities.join(', ')}, not "${values.security}"`)
  }
  const topics = values.topics ?? defaultTopics
  return { topics, rounds, quiet: values.quiet, keep: values.keep, security }
}
