/** One node of the store, in a process of its own. */
import { subscribe } from 'node:diagnostics_channel'
import { setTimeout as delay } from 'node:timers/promises'
import { openStore, Refusal, type Store, StoreError } from '@quorate/store'
import { readTask, serve } from '@quorate/testkit'
import { awakeMs } from './awake-time.ts'
import { definition } from './definition.ts'
import { type EngineAddress, openEngine } from './engines.ts'
import type { Everything, NodePlace, NodeTask, Reply, Request } from './protocol.ts'

const { place, commandTimeoutMs } = readTask() as NodeTask
let leads = false
subscribe('quorate:store:leadership-began', () => (leads = true))
subscribe('quorate:store:leadership-ended', () => (leads = false))

// Snapshots all the time, so that nodes that come back load one, and get one when they were away for long.
const snapshotIntervalBytes = 1_000_000
const common = { commandTimeoutMs, logger: console }
const store = 'engine' in place ? await openOnEngine(place.engine) : await openMember(place)
void store.failed.then((error) => {
  console.error(error)
  process.exit(2)
})

const writing: ReadonlySet<string> = new Set(['write', 'remove', 'swap', 'add', 'spread'])
let isClosing = false

process.once('SIGTERM', () => {
  isClosing = true
  void store.close().then(() => process.exit(0))
})

const operations = { answer }

/** What a node can be asked to do. */
export type Operations = typeof operations

serve(operations)

async function answer({ command, input }: Request): Promise<Reply> {
  const startedMs = awakeMs()
  const took = (): { tookMs: number } => ({ tookMs: awakeMs() - startedMs })
  try {
    const answer = await run(command, input)
    if (answer instanceof Refusal)
      return { ...took(), outcome: 'refused', code: answer.code, answer: answer.details, isSeen: true }
    // Who closes a store gets the answers that are there, and no newer image.
    const isSeen =
      isClosing || !writing.has(command) || store.image.marks.get(String(input['id'])) !== undefined
    return { ...took(), outcome: 'done', answer, isSeen }
  } catch (error) {
    if (!(error instanceof StoreError)) throw error
    const outcome = error.code === 'STORE_OUTCOME_UNKNOWN' ? 'unknown' : 'failed'
    return { ...took(), outcome, code: error.code, isSeen: true }
  }
}

async function run(command: Request['command'], input: Request['input']): Promise<unknown> {
  if (command === 'look') {
    await store.barrier()
    return store.image.registers.get(String(input['key'])) ?? null
  }
  if (command === 'leads') return leads
  if (command === 'transfer') return store.members.transferLeadership()
  if (command === 'everything') {
    const offset = await store.barrier()
    const { marks, registers, counters, slices } = store.image
    const everything: Everything = {
      offset,
      marks: [...marks],
      registers: [...registers],
      counters: [...counters],
      slices: [...slices],
    }
    return everything
  }
  return (store.attempt[command] as (input: unknown) => Promise<unknown>)(input)
}

function openMember(
  member: Exclude<NodePlace, { engine: EngineAddress }>,
): Promise<Store<typeof definition>> {
  return openStore(definition, { ...common, ...member, raft: { snapshotIntervalBytes } })
}

/** A database that has just been killed accepts no connections. */
async function openOnEngine(engine: EngineAddress): Promise<Store<typeof definition>> {
  for (;;) {
    const log = openEngine(engine, { listen: '127.0.0.1:0', snapshotIntervalBytes, logger: console })
    try {
      return await openStore(definition, { ...common, log })
    } catch (error) {
      console.error(error)
      await delay(100)
    }
  }
}
