import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { formatDirectory } from '../../src/directory/format-directory.ts'
import { type Run, start } from '../cli/quorate.ts'

/** What stands in the config file of a node, and on its disk. */
export interface HomeOptions {
  readonly id: number
  readonly port: number
  /** Where it looks for the controllers, by id. */
  readonly controllers: Readonly<Record<number, number>>
  readonly role?: 'controller' | 'broker'
  readonly clusterId?: string
  /** Formatted with `--join`. */
  readonly joins?: boolean
  /** More lines of the config file. */
  readonly more?: string
}

/** A node's config file and data directory. */
export interface Home {
  readonly config: string
  readonly data: string
  /** Writes the config file anew: what the node is told from its next start on. */
  configure(options: Partial<HomeOptions>): void
  /** Makes the data directory. */
  format(): Promise<void>
  start(): Run
}

/** Makes the directory of a node below `directory`. Ports are those of 127.0.0.1. */
export function homeIn(directory: string, options: HomeOptions): Home {
  let current = options
  const config = join(directory, 'node.yaml')
  const data = join(directory, 'data')
  const configure = (changed: Partial<HomeOptions>): void => {
    current = { ...current, ...changed }
    writeFileSync(config, configText(current))
  }
  mkdirSync(directory, { recursive: true })
  configure({})
  return {
    config,
    data,
    configure,
    async format() {
      const { id: nodeId, clusterId = 'shop', joins = false } = current
      await formatDirectory({ directory: data, clusterId, nodeId, joins })
    },
    start: () => start(['start', '--config', config]),
  }
}

function configText({ id, port, controllers, role = 'controller', more = '' }: HomeOptions): string {
  const list = Object.entries(controllers).map(
    ([other, at]) => `  - { id: ${other}, address: "127.0.0.1:${at}" }`,
  )
  return `nodeId: ${id}
roles: [${role}]
dataDirectory: data
listener: { host: 127.0.0.1, port: ${port} }
controllers:
${list.join('\n')}
electionTimeoutMs: 200
# Twenty processes start beside the active controller, which is to stay that.
fetchTimeoutMs: 2000
fetchMaxWaitMs: 200
${more}`
}
