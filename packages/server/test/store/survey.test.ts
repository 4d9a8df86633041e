import { manualClock } from '@quorate/base/testing'
import type { StoreStatus } from '@quorate/store'
import t from 'tap'
import { survey, untilSpare } from '../../src/store/survey.ts'
import { surveyView } from '../../src/store/views.ts'

t.test('the wait continues while only an empty node responds, which knows no voter yet', async (t) => {
  const clock = manualClock()
  const statuses = [
    { nodeId: 2, role: 'observer', members: [], spareVoters: 0 },
    { nodeId: 2, role: 'leader', members: [], spareVoters: 1 },
  ]
  const client = { status: async () => statuses.shift() as unknown as StoreStatus }
  const waiting = { clock, signal: new AbortController().signal, report: () => undefined }
  t.match(await clock.settle(untilSpare(client, ['shop-2:7001'], 5_000, waiting)), { mayStopOne: true })
})

const problem = { code: 'STORE_DISK_FULL', sinceMs: 0, message: 'the disk is full', details: {} }
const own = { ready: true, offset: 1, projections: [], purge: { stepsRemaining: 0 }, problems: [] }
const member = (id: number, more: object = {}) => ({
  id,
  address: `peer-${id}`,
  isVoter: true,
  offset: 1,
  ready: true,
  ...more,
})

t.test('one address shows the problems of every member, and no other is asked', async (t) => {
  const leader = { ...own, nodeId: 1, role: 'leader', leaderId: 1, problems: [problem] }
  const members = [member(1, { status: leader }), member(2)]
  const status = t.captureFn(
    async () => ({ ...own, nodeId: 2, role: 'follower', members, spareVoters: 0 }) as unknown as StoreStatus,
  )
  const found = await survey({ status }, ['operators-2'])
  t.equal(status.calls.length, 1)
  t.match(found.nodes, [
    { address: 'operators-2' },
    { address: 'peer-1', status: { problems: [problem], members } },
  ])
  t.match(surveyView(found), /^node 1: STORE_DISK_FULL since .*: the disk is full$/m)
})

t.test(
  'members whose status is not relayed are asked, and a follower among them can close the gate',
  async (t) => {
    const members = [member(1), member(2), member(3)]
    const status = async (address?: string) => {
      const nodeId = Number(address!.at(-1))
      return {
        ...own,
        nodeId,
        role: nodeId === 1 ? 'leader' : 'follower',
        members,
        spareVoters: Number(nodeId === 1),
      } as unknown as StoreStatus
    }
    t.match(await survey({ status }, ['peer-1']), { mayStopOne: false, nodes: { length: 3 } })
  },
)

t.test('the table has the release of each node that reports one', async (t) => {
  const members = [member(1), member(2, { status: { ...own, nodeId: 2, role: 'follower' } })]
  const status = async () =>
    ({
      ...own,
      nodeId: 1,
      role: 'leader',
      release: '0.8.0',
      members,
      spareVoters: 0,
    }) as unknown as StoreStatus
  t.match(
    surveyView(await survey({ status }, ['peer-1'])),
    /free +release *\n.*peer-1.* 0\.8\.0 *\n.*peer-2.* 1 +- +- +- *\n/i,
  )
})

t.test('an observer without an address is not said to give no response', async (t) => {
  const unasked = { isVoter: false, address: undefined, ready: undefined }
  const members = [member(1), member(2, { offset: undefined, ready: undefined }), member(4, unasked)]
  const status = async () =>
    ({ ...own, nodeId: 1, role: 'leader', members, spareVoters: 0 }) as unknown as StoreStatus
  t.match(
    surveyView(await survey({ status }, ['peer-1'])),
    /peer-2 +follower +no response.*\n.*observer +unknown/,
  )
})
