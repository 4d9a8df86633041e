/** Maps the action options of Kafka's scripts to our commands, by group and option. */
const commands: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  topics: {
    '--list': 'topics list',
    '--create': 'topics create',
    '--alter': 'topics grow',
    '--delete': 'topics delete',
    '--describe': 'describe topics',
  },
  groups: { '--list': 'groups list', '--describe': 'groups describe' },
  configs: { '--describe': 'configs describe', '--alter': 'configs set' },
  acls: { '--list': 'acls list', '--add': 'acls add', '--remove': 'acls remove' },
  reassign: {
    '--list': 'reassign list',
    '--execute': 'reassign start',
    '--verify': 'reassign verify',
    '--cancel': 'reassign cancel',
  },
}

/**
 * Translates arguments in the style of Kafka's scripts: `topics --create --topic orders` becomes `topics create orders`. Others
 * are unchanged.
 */
export function fromKafkaHabits(argv: readonly string[]): readonly string[] {
  const [group = '', ...rest] = argv
  const known = Object.hasOwn(commands, group) ? commands[group]! : {}
  const at = rest.findIndex((word) => Object.hasOwn(known, word))
  // A command that is named already has options of its own.
  if (at === -1 || rest[0]?.startsWith('-') !== true) return argv
  const others = rest.toSpliced(at, 1)
  const path = known[rest[at]!]!.split(' ')
  if (group === 'groups')
    return [...path, ...others.filter((word) => !['--group', '--all-groups'].includes(word))]
  return group === 'topics' ? [...path, ...withTopicLast(others)] : [...path, ...others]
}

function withTopicLast(words: readonly string[]): readonly string[] {
  const at = words.indexOf('--topic')
  return at === -1 ? words : [...words.toSpliced(at, 2), ...words.slice(at + 1, at + 2)]
}
