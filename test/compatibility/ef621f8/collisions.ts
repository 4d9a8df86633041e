import type { Surface } from '../surface/surface.ts'

/** Type names that release 0.2 gave another meaning. The old type is exported with the prefix `Legacy`. */
const renamedTypes: Readonly<Record<string, readonly string[]>> = {
  '@quorate/store': ['Change', 'RecordOf', 'Store', 'StoreOptions'],
  '@quorate/controller': ['Controller'],
  '@quorate/broker': ['Broker', 'BrokerOptions'],
  '@quorate/server': [
    'ClusterClient',
    'ClusterDescription',
    'CreateTopicResult',
    'Node',
    'NodeOptions',
    'QuorumDescription',
    'TopicDescription',
  ],
  '@quorate/transport': ['Logger'],
}

/** Members of release 0.1's types that today's types lack. docs/reference/deprecated.md lists each. */
const lostMembers: readonly RegExp[] = [
  // Today's `Logger` has four methods. Loggers with more are still accepted.
  /(logger|Logger )\.(trace|fatal|child)\b/,
  // It still accepts a whole batch, but requires only two fields.
  /^@quorate\/log nextOffset \(0\)\./,
  // Only the memory log calls this method, and release 0.2 changed its argument.
  /^@quorate\/log\/memory type MemoryStorage \.apply\(0\)\./,
]

/** The surface of release 0.1 as today's packages must offer it. */
export function withoutCollisions(released: Surface): Surface {
  const entries = Object.entries(released).map(([name, members]) => {
    const [entry = '', kind, type = ''] = name.split(' ')
    const isRenamed = kind === 'type' && renamedTypes[entry]?.includes(type) === true
    if (isRenamed) return [`${entry} type Legacy${type}`, members.filter((one) => !isLost(`type ${one}`))]
    return [name, members.filter((member) => !isLost(`${name} ${member}`))]
  })
  return Object.fromEntries(entries)
}

function isLost(path: string): boolean {
  return lostMembers.some((lost) => lost.test(path))
}
