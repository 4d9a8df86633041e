import { isInstance } from '@quorate/base/internal'
import { type Command, InvalidArgumentError } from 'commander'
import type { KafkaCluster } from '../../embedded/kafka-cluster.ts'
import { ServerError } from '../../errors.ts'
import { tuneGarbageCollection } from '../garbage-collection.ts'
import { aborted, type Terminal } from '../terminal.ts'

interface DevOptions {
  readonly brokers?: number
  readonly port: number
  readonly httpPort?: number
  readonly data?: string
}

/** Adds `quorate dev`. */
export function addDevCommand(program: Command, terminal: Terminal): void {
  program
    .command('dev')
    .description('run a Kafka cluster for development on 127.0.0.1, without a config file')
    .option('--brokers <count>', 'number of brokers (default: 1, or as many as --data holds)', between(1, 32))
    .option(
      '--port <port>',
      'Kafka port of the first broker; the others use the following ports; 0 selects free ports',
      between(0, 65_535),
      9092,
    )
    .option(
      '--http-port <port>',
      'serve the web console, probes and metrics: the controller on this port, the brokers on the following ports',
      between(1, 65_503),
    )
    .option('--data <directory>', 'store the cluster in this directory instead of in memory')
    .action((options: DevOptions) => runCluster(options, terminal))
}

async function runCluster(options: DevOptions, terminal: Terminal): Promise<void> {
  await using kafka = await startCluster(options, terminal)
  tuneGarbageCollection()
  const { bootstrapServers } = kafka
  terminal.print(`Kafka is ready at ${bootstrapServers.join(',')}`, 'bold')
  terminal.print(
    options.data === undefined
      ? 'Records are in memory, and are lost when the cluster stops. Use --data to store them.'
      : `Records are stored in ${options.data}.`,
  )
  if (options.httpPort !== undefined)
    terminal.print(
      `The console is at http://127.0.0.1:${options.httpPort}/, and the controller's metrics at http://127.0.0.1:${options.httpPort}/metrics. Brokers use the following ports.`,
    )
  terminal.print(
    `Commands take the same address: quorate topics create orders --bootstrap ${bootstrapServers[0]}`,
  )
  terminal.print('Topics are also created on first use. Press Ctrl-C to stop.')
  terminal.announce({ type: 'ready', nodeId: 1, address: bootstrapServers[0]! })
  await aborted(terminal.signal)
}

async function startCluster(
  { brokers, port, httpPort, data }: DevOptions,
  terminal: Terminal,
): Promise<KafkaCluster> {
  if (port + (brokers ?? 1) - 1 > 65_535)
    throw new ServerError('USAGE', `${brokers} brokers do not fit from port ${port}`, 'Use a lower --port')
  if (data?.trim() === '') throw new ServerError('USAGE', '--data is empty', 'Pass a directory')
  const { startEmbedded } = await import('../../embedded/start-kafka.ts')
  const { nodeLogger } = await import('../../node/logger.ts')
  const logger = nodeLogger(
    { logLevel: 'warn' },
    { interactive: terminal.interactive, write: (line) => terminal.writeLog(line) },
  )
  try {
    return await startEmbedded(
      {
        port,
        logger,
        ...(httpPort !== undefined && { httpPort }),
        ...(brokers !== undefined && { brokers }),
        ...(data !== undefined && { directory: data }),
      },
      true,
    )
  } catch (cause) {
    if (!isInstance(cause, TypeError) || !cause.message.startsWith('startKafka: ')) throw cause
    const what = cause.message.replace('startKafka: ', '').replace('`brokers`', '--brokers')
    throw new ServerError('USAGE', what, 'Leave --brokers out, or use another --data', { cause })
  }
}

function between(min: number, max: number): (text: string) => number {
  return (text) => {
    if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text)
    throw new InvalidArgumentError(`Expected an integer from ${min} to ${max}.`)
  }
}
