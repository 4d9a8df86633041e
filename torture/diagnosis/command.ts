import { setTimeout as delay } from 'node:timers/promises'
import { defineCampaign, violationsAmong } from '../runner/campaign.ts'
import { openSite, type Site } from './site.ts'

interface Fault {
  /** Breaks something while node 1 leads. @returns what the advice asks for */
  readonly inject: (site: Site) => Promise<() => unknown>
  /** The only node whose address the operator has. */
  readonly asked: number
  /** The first problem, with its advice. */
  readonly first: RegExp
}

const faults: Readonly<Record<string, Fault>> = {
  'idle-disk': {
    inject: async (site) => site.hangDisk(2),
    asked: 3,
    first: /^node 2: STORE_DISK_STALLED .*repair or replace it/,
  },
  'leader-disk': {
    async inject(site) {
      const repair = site.hangDisk(1)
      // Its outcome is unknown, because the leader resigns.
      site.nodes[0]!.call('write').catch(() => undefined)
      return repair
    },
    asked: 2,
    first: /^node 1: STORE_DISK_STALLED .*repair or replace it/,
  },
  certificate: {
    inject: (site) => site.issue(3, -1).then(() => () => site.issue(3, 5)),
    asked: 2,
    first: /^node 3: STORE_CERTIFICATE_EXPIRED .*renew it/,
  },
  'certificate-at-restart': {
    async inject(site) {
      await site.issue(3, -1)
      await site.nodes[2]!.restart()
      return () => site.issue(3, 5)
    },
    asked: 2,
    first: /STORE_VOTER_AWAY .*voter 3: .*CERT_HAS_EXPIRED.*Renew/,
  },
  firewall: {
    inject: async (site) => site.block(2, 3),
    asked: 1,
    first: /^node [23]: STORE_VOTER_AWAY .*open the network between nodes [23] and [23]/,
  },
}

const boundMs = 30_000
const firstProblem = (output: string): string => /^node \d+: STORE_.*/m.exec(output)?.[0] ?? ''
const isHealthy = (output: string): boolean => /one more node may stop[^]*report no problems/.test(output)

export const diagnosis = defineCampaign({
  name: 'diagnosis',
  help: `Hangs a disk, lets a certificate expire and blocks the followers, and reads quorate store status at one address.
Fails unless the first problem names the cause within 30 s, no node may stop meanwhile, and its advice ends every problem within 30 s.
It needs Linux and a C23 compiler.`,
  flags: {},
  operands: Object.keys(faults),
  async run({ directory, operands, addRow }) {
    await using site = await openSite(directory)
    const [leader] = site.nodes
    await Promise.all(site.nodes.map((node) => node.start()))
    const violations: string[] = []
    for (const name of operands) {
      const { inject, asked, first } = faults[name]!
      /** Each command takes a process, so it runs only every few seconds. */
      const waitFor = async (isMet: (output: string) => boolean) => {
        for (const startMs = performance.now(); ;) {
          await delay(3_000)
          const output = await site.status(asked)
          const ms = performance.now() - startMs
          if (isMet(output) || ms > boundMs)
            return { output, seconds: Math.round(ms / 1_000), isLate: ms > boundMs }
        }
      }
      await leader!.call('lead')
      const before = await waitFor(isHealthy)
      const repair = await inject(site)
      const named = await waitFor((output) => first.test(firstProblem(output)))
      await repair()
      const repaired = await waitFor(isHealthy)
      await leader!.call('write')
      addRow({ fault: name, 'named after s': named.seconds, 'ended after s': repaired.seconds })
      violations.push(
        ...violationsAmong([
          before.isLate && `${name}: the store was not healthy before:\n${before.output}`,
          named.isLate && `${name}: the first problem is not the cause:\n${named.output}`,
          named.output.includes('one more node may stop') && `${name}: a node may stop`,
          repaired.isLate && `${name}: the advice has not ended the problems:\n${repaired.output}`,
        ]),
      )
    }
    return { violations }
  },
})
