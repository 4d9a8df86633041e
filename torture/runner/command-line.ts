import { tmpdir } from 'node:os'
import { parseArgs } from 'node:util'
import type { Campaign } from './campaign.ts'
import { type Flag, type Flags, text, toggle, UsageError, type Values } from './flags.ts'

const commonFlags = {
  json: toggle('prints lines of JSON instead of tables'),
  directory: text('DIR', tmpdir(), 'where the directory of the run is created'),
  help: toggle('prints this text'),
}

/** What the command line asks of a campaign. */
export interface Arguments extends Values<typeof commonFlags> {
  /** Those of the campaign's own flags. */
  readonly values: Values<Flags>
  readonly operands: readonly string[]
  /** Flags that were given and have no effect. */
  readonly ignoredFlags: readonly string[]
}

/** The campaign that the first argument names, or its variant whose flag is among the others. */
export function findCampaign(
  campaigns: readonly Campaign[],
  [first, ...rest]: readonly string[],
): Campaign | undefined {
  const named = (name: string | undefined): Campaign | undefined =>
    campaigns.find((campaign) => campaign.name === name)
  const variants = rest.map((word) => named(`${first} ${word.split('=')[0]}`))
  return variants.find((variant) => variant !== undefined) ?? named(first)
}

/** @param args - the words after the campaign's name @throws UsageError */
export function readArguments(campaign: Campaign, args: readonly string[]): Arguments {
  const { values: given, positionals } = split(campaign, args)
  const valuesOf = <Own extends Flags>(flags: Own): Values<Own> => {
    const entries = Object.entries(flags).map(([key, flag]) => [key, valueOf(key, flag, given[dashed(key)])])
    return Object.fromEntries(entries) as Values<Own>
  }
  const { operands = [] } = campaign
  const unknown = positionals.find((word) => !operands.includes(word))
  if (unknown !== undefined) throw new UsageError(`unknown argument '${unknown}'`)
  return {
    ...valuesOf(commonFlags),
    values: valuesOf(campaign.flags),
    operands: positionals.length > 0 ? positionals : operands,
    ignoredFlags: Object.entries(campaign.flags)
      .filter(([key, { isIgnored }]) => isIgnored === true && dashed(key) in given)
      .map(([key]) => `--${dashed(key)}`),
  }
}

/** The help of one campaign. @param command - the words before its name, such as `pnpm torture` */
export function helpOf(command: string, { name, help, flags, operands }: Campaign): string {
  const lines = Object.entries<Flag<unknown>>({ ...flags, ...commonFlags })
    .filter(([, { isIgnored }]) => isIgnored !== true)
    .map(([key, flag]) => columns(`--${dashed(key)} ${flag.placeholder ?? ''}`, flag.help))
  const words = (operands ?? []).map((operand) => ` [${operand}]`).join('')
  return [`${command} ${name}${words}`, '', help, '', ...lines].join('\n')
}

/** One line for each campaign. */
export function overviewOf(command: string, campaigns: readonly Campaign[]): string {
  const lines = campaigns.map(({ name, help }) => columns(name, help.split('\n')[0]!))
  return [`${command} NAME [--help]`, '', ...lines].join('\n')
}

/** The flags that have a value, as a command line that repeats the run would have them. */
export function formatValues(flags: Flags, values: Values<Flags>): string {
  return Object.entries(values)
    .filter(([key, value]) => value !== undefined && value !== false && flags[key]!.isIgnored !== true)
    .map(([key, value]) => (value === true ? ` --${dashed(key)}` : ` --${dashed(key)} ${String(value)}`))
    .join('')
}

function split({ name, flags }: Campaign, args: readonly string[]) {
  const options: Record<string, { type: 'boolean' | 'string' }> = {}
  const variant = name.split(' --')[1]
  if (variant !== undefined) options[variant] = { type: 'boolean' }
  for (const [key, { placeholder }] of Object.entries<Flag<unknown>>({ ...flags, ...commonFlags }))
    options[dashed(key)] = { type: placeholder === undefined ? 'boolean' : 'string' }
  try {
    return parseArgs({ args: [...args], options, allowPositionals: true })
  } catch (error) {
    // The rest of Node's message explains how to pass an operand that starts with a dash.
    throw new UsageError((error as Error).message.split('. To specify')[0])
  }
}

function valueOf(key: string, flag: Flag<unknown>, given: boolean | string | undefined): unknown {
  if (given === undefined || flag.isIgnored === true) return flag.byDefault()
  const value = flag.parse(String(given))
  if (value === undefined) throw new UsageError(`--${dashed(key)} must be ${flag.expected}, not '${given}'`)
  return value
}

/** The name on the command line of the flag with this key. */
export function dashed(key: string): string {
  return key.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)
}

function columns(left: string, right: string): string {
  return `  ${left.padEnd(26)}${right}`
}
