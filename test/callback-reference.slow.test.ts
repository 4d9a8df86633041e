import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { entryPoints } from './support/entry-points.ts'
import { userFunctions } from './support/user-functions.ts'

const root = join(import.meta.dirname, '..')
const page = readFileSync(join(root, 'docs/reference/callbacks.md'), 'utf8')
const firstCells = page.match(/^\|[^|]+/gm)!.join('')
const listed = new Set(firstCells.match(/(?<=`)[\w.]+(?=`)/g))

/** The library makes these, and programs only pass them on. */
const madeByLibrary = new Set(
  `AnyCommand CancelSignal Command CommandAt Entity Follower Log Memory MemorySnapshotDirectory MemoryStorage Migration
  Projection RpcContext Span Store StoreMonitor TransactionRead Upcast`.split(/\s+/),
)
/** The store passes these to a port. A program that calls the library's own `Clock` or `Ordering` takes its place. */
const ofPorts = new Set(['serve.answer', 'setTimer.callback'])

const entryFiles = [...entryPoints(root)]
  .filter(([name]) => /^@quorate\/(raft|transport|log|store)(\/(core|memory))?$/.test(name))
  .map(([, file]) => file)

t.test('docs/reference/callbacks.md lists every function that a program passes', async (t) => {
  const isPort = (name: string): boolean => listed.has(name) && !name.includes('.')
  const functions = userFunctions(root, entryFiles, (type) => isPort(type) || madeByLibrary.has(type))
  t.same(
    functions.filter((name) => !listed.has(name) && !ofPorts.has(name)),
    [],
    'each has a row',
  )
  t.same(
    [...listed].filter((name) => !isPort(name) && !functions.includes(name)),
    [],
    'each row has one',
  )
})
