import { checkoutOf, fromFlag } from '../campaign/checkout.ts'
import { defineCampaign } from '../runner/campaign.ts'
import { choice, ignored, integer, positive, seedFlag, UsageError } from '../runner/flags.ts'
import { runEvents } from './campaign.ts'
import { runRewrite } from './rewrite/campaign.ts'
import { runTransfer } from './transfer.ts'
import { runVersions } from './versions/campaign.ts'

/** Every variant accepts the flags of the others. */
const common = { from: ignored(), log: ignored(), minutes: ignored(), events: ignored(), seed: seedFlag }
const eventsFlag = integer(1_000_000, 'events, a multiple of 10')

export const events = defineCampaign({
  name: 'events',
  help: `Takes three nodes through an upgrade, permanent history, new disks, and a move to PostgreSQL and back.
The release must lack permanent history. Needs PostgreSQL. Fails if a node, a restored backup or a subscriber that is
killed repeatedly lacks or repeats an event.`,
  flags: { ...common, from: fromFlag('c3848d5') },
  async run(options) {
    using old = checkoutOf(options.from)
    return await runEvents({ ...options, oldRoot: old.root })
  },
})

export const eventsVersions = defineCampaign({
  name: 'events --versions',
  help: `Upgrades and rolls back three minified versions of one application at random, under kills.
It also replaces disks, or promotes a standby of PostgreSQL that lags. Fails if an account is overdrawn, or if a read, a
condition or a subscriber misses an event.`,
  flags: {
    ...common,
    log: choice(['quorum', 'postgresql'], 'what keeps the log'),
    minutes: positive(10, 'how long faults are injected'),
  },
  run: runVersions,
})

export const eventsRewrite = defineCampaign({
  name: 'events --rewrite',
  help: `Upgrades a history that a release wrote, gives it a new tag, and reports time, disk space and pauses.
Fails if an event or the result of a key changes.`,
  flags: { ...common, from: fromFlag('bfdfcf1'), events: eventsFlag },
  async run(options) {
    checkEvents(options.events)
    using old = checkoutOf(options.from)
    return await runRewrite({ ...options, oldRoot: old.root }, options.events)
  },
})

export const eventsTransfer = defineCampaign({
  name: 'events --transfer',
  help: `Exports a history and imports it into another store, with a heap of 256 MiB and one kill.
Fails if an event differs.`,
  flags: { ...common, events: eventsFlag },
  async run(options) {
    checkEvents(options.events)
    return runTransfer(options, options.events)
  },
})

function checkEvents(count: number): void {
  if (count % 10 !== 0) throw new UsageError(`--events must be a multiple of 10, not '${count}'`)
}
