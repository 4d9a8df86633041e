import t from 'tap'
import { fuzzChanges } from '../../changes/campaign.ts'

t.test('a node survives damaged requests for changes, and clients that never read', async (t) => {
  const result = await fuzzChanges({ count: 3_000, seed: 1 })
  t.match(result, { crashes: 0, errors: 0, wrongRows: 0 })
  t.ok(result.answered > 0)
  t.ok(result.grownBytes < 400e6, `${result.grownBytes} bytes`)
})
