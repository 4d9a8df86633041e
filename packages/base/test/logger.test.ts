import t from 'tap'
import type { Logger } from '../src/index.ts'
import { childLogger } from '../src/logger.ts'

t.test('a child adds its fields to every line, and a line can override them', async (t) => {
  const lines: object[] = []
  const write = (fields: object, message: string) => void lines.push({ fields, message })
  const parent: Logger = { debug: write, info: write, warn: write, error: write }
  const child = childLogger(childLogger(parent, { node: 1, part: 'log' }), { part: 'raft' })
  child.info({ epoch: 3 }, 'leadership')
  child.error({ node: 2 }, 'gone')
  t.same(lines, [
    { fields: { node: 1, part: 'raft', epoch: 3 }, message: 'leadership' },
    { fields: { node: 2, part: 'raft' }, message: 'gone' },
  ])
})

t.test('a logger that throws costs the line and nothing else', async (t) => {
  const fail = (): never => {
    throw new Error('the disk is full')
  }
  const logger = childLogger({ debug: fail, info: fail, warn: fail, error: fail })
  t.doesNotThrow(() => logger.error({}, 'gone'))
})
