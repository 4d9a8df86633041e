import type { Cluster } from './cluster.ts'
import { program } from './node-process.ts'

/** A path as one word of a shell. */
function quoted(path: string): string {
  return /^[\w./@+-]+$/.test(path) ? path : `'${path.replaceAll("'", `'\\''`)}'`
}

/** Commands that talk to a cluster that was left running, ready to paste. */
export function keepInstructions(cluster: Cluster): string {
  const bootstrap = cluster.members.map(({ address }) => address).join(',')
  const how =
    cluster.commandConfig === undefined ? '' : `\n  export COMMAND_CONFIG=${quoted(cluster.commandConfig)}`
  const login = cluster.consoleLogin === undefined ? '' : `\n${cluster.consoleLogin}`
  const pids = cluster.members.map(({ id }) => cluster.process(id).pid).join(' ')
  return `
The cluster is still running in ${cluster.directory}. To use it:

  quorate() { ${quoted(process.execPath)} ${quoted(program)} "$@"; }
  export BOOTSTRAP=${bootstrap}${how}

  quorate describe
  quorate describe quorum
  quorate describe brokers
  quorate describe partitions orders.events
  quorate topics create my-topic --partitions 6 --replication-factor 3
  quorate groups --bootstrap ${cluster.kafkaAddresses[0]}
  quorate watch

Kafka clients connect to ${cluster.kafkaAddresses.join(',')}.
The web console is at ${cluster.consoleUrl}${login}

To stop it:

  kill -9 ${pids}; rm -r ${quoted(cluster.directory)}
`
}
