import { errorCode, silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import t from 'tap'
import { z } from 'zod'
import { command, type Ordering } from '../../src/index.ts'
import { sizable } from '../support/notes.ts'
import { connectStore, openStore } from '../support/patient.ts'

const { notes } = sizable

/** Its reads fail on a node that lacks the row. */
export const lookups = {
  ...sizable,
  textOf: command({ notes }, { id: z.int() }, (tx, { id }) => tx.notes.get(id)!.text),
  ensure: command({ notes }, { id: z.int() }, (tx, { id }) => {
    if (tx.notes.get(id) === undefined) tx.notes.set({ id, text: '' })
    return tx.notes.get(id)!.text
  }),
}

/** A connection to a shared log that a test can cut for good. */
interface CuttableLog extends AsyncDisposable {
  readonly log: Ordering
  cut(): unknown
}

/** Tests a read that throws on a process that has lost its database. */
export function failedReadsOn(connect: (listen: string) => Promise<CuttableLog>): void {
  t.test('a read that throws on a lagging process continues at a current one', async (t) => {
    const peers = [await freeAddress(), await freeAddress(), await freeAddress()] as const
    await using toFirst = await connect(peers[0])
    await using toLagging = await connect(peers[1])
    await using toCurrent = await connect(peers[2])
    await using current = await openStore(lookups, { log: toCurrent.log })
    await using first = await openStore(lookups, { log: toFirst.log })
    await using _ = await openStore(lookups, { log: toLagging.log, logger: silentLogger })
    await using client = connectStore(lookups, { peers })
    await toLagging.cut()
    await current.execute.put({ id: 1, text: 'new' })
    await first.barrier()
    t.equal(await client.read.textOf({ id: 1 }), 'new')
    await first.close()
    t.equal(await client.read.textOf({ id: 1 }).catch(errorCode), 'new')
  })
}
