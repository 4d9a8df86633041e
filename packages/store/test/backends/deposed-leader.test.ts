// Virtual time.
import { silentLogger as logger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import t from 'tap'
import { connectStore, openStore, type SharedLog, sharedOrdering } from '../../src/index.ts'
import { sizable } from '../support/notes.ts'
import { SharedTable } from '../support/shared-table.ts'

const refuse = () => Promise.reject(new Error('the database is unreachable'))

t.test('a client leaves a leader that has lost its database, although it knows no successor', async (t) => {
  const table = new SharedTable(() => 0.5)
  const open = async (log: SharedLog) => {
    const listen = await freeAddress()
    const node = await openStore(sizable, { log: sharedOrdering(log), clientListeners: [{ listen }], logger })
    t.teardown(() => node.close())
    return { listen, node }
  }
  const log = table.log()
  const [deposed, follower, successor] = [await open(log), await open(table.log()), await open(table.log())]
  await using client = connectStore(sizable, { peers: [deposed.listen, follower.listen], logger })
  await client.execute.put({ id: 0, text: '' })
  Object.assign(log, { append: refuse, read: refuse })
  for (const id of [1, 3]) {
    await successor.node.execute.put({ id, text: '' })
    await client.execute.put({ id: id + 1, text: '' })
  }
  t.equal(follower.node.image.notes.size, 5)
})
