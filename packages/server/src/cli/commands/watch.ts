import type { Controller } from '@quorate/controller'
import type { Change, Store } from '@quorate/store'
import { followCluster } from '../../client/follow-cluster.ts'
import type { ConnectedCluster } from '../../admin/controllers.ts'
import { escapeControls } from '../../render/escape.ts'
import { recordLine } from '../../render/record-line.ts'
import type { Terminal } from '../terminal.ts'

/** Prints a summary of the current metadata, then one line per committed record, until the terminal's signal aborts. */
export async function watchCommand(client: ConnectedCluster, terminal: Terminal): Promise<void> {
  const { signal } = terminal
  await using store = await followCluster(client, signal)
  let previous: Change<Controller> | undefined
  for await (const change of store.changes({ signal })) {
    if (previous === undefined || change.records === undefined) terminal.print(summaryOf(change))
    else for await (const line of linesOf(store, previous, change)) terminal.print(line)
    await terminal.drained?.()
    previous = change
  }
}

function summaryOf({ image, offset }: Change<Controller>): string {
  const { brokers, topics, partitions } = image
  const sizes = `brokers ${brokers.size}, topics ${topics.size}, partitions ${partitions.size}`
  return `${String(offset).padStart(8)}  ${sizes}`
}

/** The records between two changes. The history has the time of each. */
async function* linesOf(
  store: Store<Controller>,
  previous: Change<Controller>,
  { image, offset: until }: Change<Controller>,
): AsyncGenerator<string, void, undefined> {
  for await (const { offset, timeMs, record } of store.history({ after: previous.offset, until })) {
    const when = `${String(offset).padStart(8)}  ${new Date(timeMs).toISOString()}`
    yield `${when}  ${escapeControls(recordLine(record, [image, previous.image]))}`
  }
}
