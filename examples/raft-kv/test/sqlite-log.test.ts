import { join } from 'node:path'
import { raftLogConformance } from '@quorate/raft/conformance'
import t from 'tap'
import { SqliteLog } from '../src/sqlite-log.ts'

const directory = t.testdir()
let files = 0

raftLogConformance({
  test: (name, run) => t.test(name, run),
  create() {
    const file = join(directory, `${(files += 1)}.sqlite`)
    return () => new SqliteLog(file)
  },
})
