import t from 'tap'
import { isPrompted, isShutdownWaiting } from '../../src/lifecycle/heartbeat-wanted.ts'

const running = { inControlledShutdown: false, fenced: false }

for (const [name, silentId, other, isWanted] of [
  ['the controller has missed its heartbeats', 1, running, true],
  ["the controller has missed another broker's heartbeats", 2, running, false],
  ['another broker is shutting down', 3, { inControlledShutdown: true, fenced: false }, true],
  ['another broker has shut down', 3, { inControlledShutdown: true, fenced: true }, false],
  ['another broker is unregistered', 3, undefined, false],
] as const)
  t.test(`a broker sends ${isWanted ? 'an' : 'no'} early heartbeat when ${name}`, async (t) => {
    const image = { silences: new Map([[silentId, { silentMs: 5_000 }]]), brokers: new Map([[2, other]]) }
    const change = { image, rows: { brokers: [{ key: 2 }], sweeps: [] }, reset: false }
    t.equal(isPrompted(1, image as never) || isShutdownWaiting(change as never), isWanted)
  })
