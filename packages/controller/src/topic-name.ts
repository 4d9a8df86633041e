/** The maximum length of a topic name, so that a directory named after a partition fits common file systems. */
const longestName = 249

/** Returns why a topic name is invalid by Kafka's rules, or undefined if it is valid. */
export function topicNameFault(name: string): string | undefined {
  if (name === '') return 'a topic name must not be empty'
  if (name === '.' || name === '..') return `a topic name must not be '${name}'`
  if (name.length > longestName) {
    return `a topic name has at most ${longestName} characters, '${name.slice(0, 20)}…' has ${name.length}`
  }
  if (!/^[a-zA-Z0-9._-]+$/.test(name)) {
    return `topic name '${name}' has characters other than ASCII letters and digits, '.', '_' and '-'`
  }
  return undefined
}
