/** A store in memory with a client listener. `campaign.ts` starts it; it responds to each message with a report. */
import { silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { openMemoryLog, openMemorySnapshots } from '@quorate/log/memory'
import { openStore } from '@quorate/store'
import { localOrdering } from '@quorate/store/internal'
import { definition, type NodeReport } from './definition.ts'

let errors = 0
const address = await freeAddress()
const store = await openStore(definition, {
  log: localOrdering({ log: await openMemoryLog(), snapshots: await openMemorySnapshots() }),
  clientListeners: [{ listen: address }],
  authorization: { isAllowed: () => false, commandNeeds: () => [], rowNeeds: () => [] },
  logger: {
    ...silentLogger,
    error: (_, message) => void (errors += Number(message.includes('changed rows'))),
  },
})
void store.failed.then((error) => {
  throw error
})

function report(): void {
  // Garbage does not count.
  for (let round = 0; round < 3; round += 1) globalThis.gc?.()
  const { heapUsed, external } = process.memoryUsage()
  process.send?.({ address, usedBytes: heapUsed + external, errors } satisfies NodeReport)
}
process.on('message', report)
process.once('disconnect', () => process.exit())
report()
