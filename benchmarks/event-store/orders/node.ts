/** One of the other two nodes: `node.ts OPTIONS`. It responds to each message with its CPU time. */
import type { StoreOptions } from '@quorate/store'
import { openOrders } from './on-quorate.ts'
import { ownCpu } from './workload.ts'

const [options = ''] = process.argv.slice(2)
await openOrders(JSON.parse(options) as StoreOptions)
process.on('message', () => process.send?.(ownCpu()))
process.on('disconnect', () => process.exit())
process.send?.('open')
