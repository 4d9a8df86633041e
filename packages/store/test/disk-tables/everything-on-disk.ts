/** Imported before a test file, it keeps every table of that file on disk, and writes a file after each change. */
import t from 'tap'
import { temporaryTablePlace } from '../../src/api/open/temporary-tables.ts'
import { silentLogger, systemClock, systemRandom } from '@quorate/base'
import { TableDirectory } from '../../src/disk-tables/table-directory.ts'
import { TableStack } from '../../src/disk-tables/table-stack.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { Engine } from '../../src/state-machine/engine.ts'
import { TableHandler } from '../../src/state-machine/parts/table-handler.ts'

const ports = { clock: systemClock, random: systemRandom, logger: silentLogger }
const directory = new TableDirectory({ ...ports, place: temporaryTablePlace(), cacheBytes: 65_536 })
await directory.open()
t.teardown(() => directory.close())

Object.defineProperty(TableHandler.prototype, 'isOnDisk', {
  get() {
    return this.slot.part.rows === undefined
  },
})

const stack: Any = TableStack.prototype
const { measure } = stack
stack.measure = function (maps: Any[]) {
  return measure.call(this, maps) || (this.writing === undefined && maps.some((map) => map.unsavedBytes > 0))
}

// The tests of the engine have no node that would give them their first state.
const engine: Any = Engine.prototype
const emptyOf = (own: Any) => (own.diskTables.length > 0 ? directory.scratch(own).empty : own.empty)
for (const method of ['decide', 'fold', 'migrated']) {
  const original = engine[method]
  engine[method] = function (state: Any, ...rest: Any[]) {
    return original.call(this, state === this.empty ? emptyOf(this) : state, ...rest)
  }
}
const { loader } = engine
engine.loader = function (options: Any) {
  return loader.call(this, options ?? { empty: emptyOf(this) })
}
