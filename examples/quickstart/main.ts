import { readTopicsFile } from '@quorate/server'
import { createCluster, type Cluster } from './cluster.ts'
import { demonstrate } from './demonstration.ts'
import { keepInstructions } from './keep.ts'
import { startReport } from './report.ts'
import { parseOptions, usage, type Options } from './options.ts'

const stop = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
  process.on(signal, () => stop.abort(new Error(`${signal} received`)))
}

/** Runs the demonstration with the process's arguments. @returns the exit code */
export async function main(defaultTopics: string): Promise<number> {
  let options: Options | 'help'
  try {
    options = parseOptions(process.argv.slice(2), defaultTopics)
  } catch (error) {
    process.stderr.write(`error USAGE: ${(error as Error).message}. --help shows the options.\n`)
    return 2
  }
  if (options === 'help') {
    process.stdout.write(`${usage}\n`)
    return 0
  }
  return run(options)
}

/** Runs the demonstration. All nodes are stopped afterwards, unless it succeeds with --keep. @returns the exit code */
async function run(options: Options): Promise<number> {
  const report = startReport({ output: process.stdout, quiet: options.quiet })
  let cluster: Cluster | undefined
  try {
    const { topics } = await readTopicsFile(options.topics)
    cluster = await createCluster(options.security)
    report.say(`formatted six data directories in ${cluster.directory} for the cluster ${cluster.clusterId}`)
    await demonstrate(cluster, topics, options, report, stop.signal)
    report.note(report.good('\nAll checks passed.'))
    if (options.keep) {
      for (const { id } of cluster.members) cluster.process(id).release()
      report.note(keepInstructions(cluster))
      return 0
    }
    await cluster.killAll()
    await cluster.remove()
    return 0
  } catch (error) {
    await cluster?.killAll()
    // The logs help to diagnose a failure, but are not needed after Ctrl-C.
    if (stop.signal.aborted) await cluster?.remove()
    const logs =
      cluster === undefined || stop.signal.aborted
        ? ''
        : ` The logs of the nodes are in ${cluster.directory}.`
    process.stderr.write(
      `\n${report.bad('Failed')}: ${(error as Error).message.replace(/\.$/, '')}.${logs}\n`,
    )
    return 1
  }
}
