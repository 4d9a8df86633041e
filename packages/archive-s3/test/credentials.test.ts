import t from 'tap'
import { CredentialSource } from '../src/credentials.ts'
import type { S3Credentials } from '../src/index.ts'

const keys = { accessKeyId: 'id', secretAccessKey: 'key' }
const minuteMs = 60_000

/** @param lifeMs - of each result; undefined for results without an expiration */
function sourceOf(lifeMs: number | undefined) {
  const state = { nowMs: 0, calls: 0, failures: 0, next: undefined as (() => Promise<never>) | undefined }
  const provide = async (): Promise<S3Credentials> => {
    state.calls += 1
    await state.next?.()
    return { ...keys, expiration: lifeMs === undefined ? undefined : new Date(state.nowMs + lifeMs) }
  }
  const source = new CredentialSource(provide, { wallTime: () => state.nowMs }, () => (state.failures += 1))
  const get = async (signal = new AbortController().signal) => source.cached ?? source.fetch(signal)
  const callsAt = async (nowMs: number): Promise<number> => {
    const before = state.calls
    state.nowMs = nowMs
    await Promise.all([get(), get(), get()])
    return state.calls - before
  }
  return { state, get, callsAt }
}

t.test('without an expiration, the function is called for every request', async (t) => {
  const { callsAt } = sourceOf(undefined)
  t.same([await callsAt(0), await callsAt(0)], [3, 3])
})

t.test(
  'one call renews credentials five minutes before they expire, or after half of a short life',
  async (t) => {
    for (const [lifeMs, renewAtMs] of [
      [60 * minuteMs, 55 * minuteMs],
      [2 * minuteMs, minuteMs],
    ] as const) {
      const { get, callsAt } = sourceOf(lifeMs)
      await get()
      t.same([await callsAt(renewAtMs - 1), await callsAt(renewAtMs), await callsAt(renewAtMs)], [0, 1, 0])
    }
  },
)

t.test('a failed renewal is reported, and fails requests only after the expiration', async (t) => {
  const { state, get, callsAt } = sourceOf(60 * minuteMs)
  await get()
  state.next = () => Promise.reject(new Error('throttled'))
  t.same([await callsAt(56 * minuteMs), await callsAt(57 * minuteMs), state.failures], [1, 0, 1])
  await t.rejects(callsAt(60 * minuteMs), /throttled/)
})

t.test('a renewal that hangs does not block the next attempt', async (t) => {
  const { state, get, callsAt } = sourceOf(minuteMs)
  await get()
  state.nowMs = minuteMs
  state.next = () => new Promise(() => undefined)
  await t.rejects(get(AbortSignal.abort(new Error('late'))), /late/)
  state.next = undefined
  t.equal(await callsAt(minuteMs), 1)
})
