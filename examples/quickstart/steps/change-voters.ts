import { activeController, type Context, stepTimeoutMs } from '../context.ts'
import { quorate } from '../node-process.ts'
import { within } from '../within.ts'
import { startWriteProbe } from '../write-probe.ts'

const pauseMs = 250

/**
 * Adds a voter, removes it, and replaces the disk of another one, with the commands of `quorate`, while writes are committed.
 *
 * @throws Error if a write fails meanwhile
 */
export async function changeVoters(context: Context): Promise<void> {
  const { cluster, report, stop, store } = context
  const { spare, controllers } = cluster
  const bootstrap = controllers.map(({ address }) => address).join(',')
  const { commandConfig } = cluster
  const access = commandConfig === undefined ? [] : ['--command-config', commandConfig]
  const probe = startWriteProbe(store, pauseMs)
  const voters = async (): Promise<string> => {
    const members = await store.members.list()
    return `voters ${members.flatMap(({ id, isVoter }) => (isVoter ? [id] : [])).join(' ')}`
  }
  const join = async (id: number): Promise<void> => {
    await quorate('format', '--config', cluster.configOf(id), '--join')
    await within(stepTimeoutMs, `controller ${id} is a voter`, stop, () => cluster.start(id))
  }
  try {
    await join(spare.id)
    report.say(`controller ${spare.id} has joined and caught up: ${await voters()}`)

    await quorate('quorum', 'remove-voter', `${spare.id}`, '--bootstrap', bootstrap, ...access)
    cluster.process(spare.id).kill('SIGTERM')
    await within(stepTimeoutMs, `controller ${spare.id} exits`, stop, () => cluster.process(spare.id).exited)
    report.say(`controller ${spare.id} was removed and stopped: ${await voters()}`)

    const activeId = await activeController(context)
    const { id } = controllers.find((controller) => controller.id !== activeId)!
    cluster.process(id).kill('SIGKILL')
    await cluster.process(id).exited
    await cluster.loseDisk(id)
    await join(id)
    report.say(`controller ${id} lost its disk and rejoined with an empty one: ${await voters()}`)
  } finally {
    const commits = await probe.stop()
    const gapsMs = commits.slice(1).map(({ atMs }, index) => atMs - commits[index]!.atMs)
    const longest = report.bold(`${Math.max(0, ...gapsMs).toFixed(0)} ms`)
    report.say(`${commits.length} writes were committed during these changes, at most ${longest} apart`)
  }
}
