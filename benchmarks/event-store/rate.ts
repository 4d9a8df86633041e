/** Runs one load on one of the stores of `emmett.ts`: `rate.ts STORE LOAD SECONDS DIRECTORY`. Its result is the rate. */
import { closedLoop } from '../log/loads.ts'
import { finish, nextTurn } from '../report/turns.ts'
import { type Load, onOneNode, onPostgresql, onSqlite, onThreeNodes } from './stores.ts'

const event = { type: 'ItemAdded', data: { product: 'p'.repeat(36), quantity: 2, note: 'n'.repeat(120) } }

const turns = 3
const stores = { onOneNode, onThreeNodes, onSqlite, onPostgresql }
const loads = { append1: appending(1), append64: appending(64), read10: reading(10), read200: reading(200) }

export type StoreName = keyof typeof stores
export type LoadName = keyof typeof loads

/** The mean rate of some turns of `seconds`. */
async function rateInTurns(
  callers: number,
  seconds: number,
  action: (caller: number) => Promise<unknown>,
): Promise<number> {
  await nextTurn()
  // After this warm-up, a node reads events from its files and no longer from its write buffer.
  await closedLoop(callers, 1.5, action)
  let sum = 0
  for (let turn = 0; turn < turns; turn += 1) {
    await nextTurn()
    sum += await closedLoop(callers, seconds, action)
  }
  // Closing must not overlap with the other store's last turn.
  await nextTurn()
  return sum / turns
}

/** Each caller appends to a stream of its own. */
function appending(callers: number): Load {
  return async (store, seconds) => {
    const versions = Array.from({ length: callers }, () => 0n)
    const append = async (caller: number): Promise<void> => {
      const result = await store.appendToStream(`cart-${caller}`, [event], {
        expectedStreamVersion: versions[caller]!,
      })
      versions[caller] = result.nextExpectedStreamVersion
    }
    return rateInTurns(callers, seconds, append)
  }
}

/** The streams were written one event at a time, between each other's events, and are read in turn. */
function reading(events: number): Load {
  return async (store, seconds) => {
    const names = Array.from({ length: 2_000 / events }, (_, index) => `cart-${index}`)
    for (let index = 0; index < events; index += 1)
      await Promise.all(names.map((name) => store.appendToStream(name, [event])))
    let turn = 0
    const read = async (): Promise<void> => {
      const found = (await store.readStream(names[turn++ % names.length]!)).events.length
      if (found !== events) throw new Error(`read ${found} of ${events} events`)
    }
    return rateInTurns(1, seconds, read)
  }
}

const [storeName, loadName, turnSeconds, path] = process.argv.slice(2) as [
  StoreName,
  LoadName,
  string,
  string,
]
finish(await stores[storeName](path, loads[loadName], Number(turnSeconds)))
