/** One member of the fleet, in a process of its own. Its argument is a `MemberTask`. */
import { subscribe } from 'node:diagnostics_channel'
import { once } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'
import { inspect } from 'node:util'
import { errorCode, type Logger, type LogMethod, silentLogger } from '@quorate/base'
import { type Hold, joinFleet } from '@quorate/coordination'
import { connectStore, openStore } from '@quorate/store'
import type { Transport } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import { openEngine } from '../store/engines.ts'
import { fleetDefinition } from './definition.ts'
import { machineMs, type MemberTask, type Report, type Write } from './protocol.ts'

const writeEveryMs = 50

const { name, seat, routes, units, sessionTimeoutMs } = JSON.parse(process.argv[2] ?? '') as MemberTask
/** How long a `work` goes on after its signal has aborted. It exceeds a hand-over, so that an owner that does not wait is found. */
const stopsInMs = sessionTimeoutMs / 20
const definition = fleetDefinition(sessionTimeoutMs)
const log: LogMethod = (fields, message) =>
  console.log(Math.round(machineMs()), message, inspect(fields, { breakLength: Infinity }))
const logger: Logger = { ...silentLogger, info: log, warn: log, error: log }
const direct = tcp()
const transport: Transport = {
  ...direct,
  connect: (address, options) => direct.connect(routes[address] ?? address, options),
}

/** For each running call, a function that makes its next write. */
const writers = new Set<() => Write[]>()
let calls = 0
let leads = false
let wasFenced = false
subscribe('quorate:store:leadership-began', () => (leads = true))
subscribe('quorate:store:leadership-ended', () => (leads = false))
process.once('disconnect', () => process.exit(1))
process.send?.('started')
setInterval(() => send([...writers].flatMap((write) => write())), writeEveryMs)

const store = await open()
if ('failed' in store)
  void store.failed.then((error) => {
    console.error(error)
    process.exit(2)
  })
process.on('message', () => void store.members.transferLeadership())
const member = await joinFleet(store, 'workers', { id: name, work, logger })
await store.execute.add({ units: [...units] })
await once(process, 'SIGTERM')
await member.close()
await store.close()
process.exit(0)

async function work(unit: string, { token, signal }: Hold): Promise<void> {
  const call = `${name}/${process.pid}/${++calls}`
  let heldMs = -Infinity
  const write = (): Write[] => {
    // The clock is read first, so the signal had not aborted at that time even if the process is paused here.
    const atMs = machineMs()
    if (!signal.aborted) heldMs = atMs
    // A session outlasts its signals by a fifth of its timeout. After a longer pause, the unit may rightly have moved.
    return atMs - heldMs < sessionTimeoutMs / 10 ? [{ unit, token, call, atMs }] : []
  }
  writers.add(write)
  send(write())
  if (!signal.aborted) await once(signal, 'abort')
  wasFenced ||= errorCode(signal.reason) === 'COORDINATION_SESSION_LOST'
  await delay(stopsInMs)
  writers.delete(write)
  send(write())
}

function send(writes: readonly Write[]): void {
  process.send?.({ writes, leads, wasFenced } satisfies Report)
  wasFenced = false
}

async function open() {
  if (seat.kind === 'client') return connectStore(definition, { peers: seat.peers, transport, logger })
  if (seat.kind === 'quorum') {
    const { kind: _, ...place } = seat
    return openStore(definition, { ...place, transport, logger })
  }
  return openStore(definition, {
    log: openEngine(seat.engine, { listen: seat.listen, transport }),
    clientListeners: [{ listen: seat.clientListen }],
    logger,
  })
}
