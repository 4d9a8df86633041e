import { silentLogger } from '@quorate/base'
import t from 'tap'
import { unprintable } from '../../../base/test/support/unprintable.ts'
import { oneVoter } from './voter.ts'

for (const [kind, thrown] of Object.entries(unprintable)) {
  const broken = (): never => {
    throw thrown
  }

  t.test(`the status reports a snapshot that throws ${kind}`, async (t) => {
    const node = await oneVoter(t).open(
      { snapshot: broken },
      { snapshotIntervalBytes: 1, logger: silentLogger },
    )
    t.equal(typeof node.raft.status().snapshotFailure, 'string')
  })

  t.test(`a node whose apply throws ${kind} reports its failure`, async (t) => {
    const node = await oneVoter(t).open({ apply: broken }, { logger: silentLogger })
    await t.resolves(node.failed().then(() => undefined))
  })
}
