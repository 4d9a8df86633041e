import { backoffMs, errorCode, sleep } from '@quorate/base'
import type { ConsumerInfo } from '../consumer-reads.ts'
import { offsetOf } from '../../../protocol/history/query.ts'
import type { ConsumersRequest } from '../../../state-machine/system/consumers-command.ts'
import { askConsumer, askConsumers, type AskingPorts } from './consumer-requests.ts'
import { assertName, type ConsumerPorts } from './consumer-spec.ts'
import type { ConsumerManagement } from './consumer.ts'

const polling = { minMs: 5, maxMs: 200 }

/** @param onChange - tells the consumers of this process, which would otherwise find out at their next request */
export function managementOf(ports: ConsumerPorts, onChange: (name: string) => void): ConsumerManagement {
  const { survey, clock, random } = ports
  const change = async <Result = void>(name: string, request: ConsumersRequest): Promise<Result> => {
    assertName(name, request.kind)
    const result = await askConsumers<Result>(ports, name, request)
    onChange(name)
    return result
  }
  return {
    async list() {
      const all: ConsumerInfo[] = []
      for (let page; (page = await survey.list(all.at(-1)?.name ?? '')).length > 0;)
        all.push(...(await Promise.all(page.map((info) => withMessage(ports, info)))))
      return all
    },
    async reached(name, offset, { signal } = {}) {
      assertName(name, 'reached')
      offsetOf(offset, 'reached: the offset')
      signal?.throwIfAborted()
      for (let polls = 0; (await survey.progress(name)).reached < offset; polls++)
        await sleep(clock, backoffMs(polls, random, polling), signal)
    },
    replay: (name, offsets) => change(name, { kind: 'replay', offsets }),
    discard: (name, offsets) => change(name, { kind: 'discard', offsets }),
    async skip(name, expected) {
      assertName(name, 'skip')
      const position = offsetOf(expected?.position, 'skip.position')
      return change<number>(name, { kind: 'skip', position, unread: (await survey.progress(name)).unread })
    },
    async seek(name, move) {
      const position = offsetOf(move?.position, 'seek.position')
      await change(name, {
        kind: 'seek',
        position,
        to: move.to === 'now' ? 'now' : offsetOf(move.to, 'seek.to'),
      })
    },
    pause: (name) => change(name, { kind: 'pause' }),
    resume: (name) => change(name, { kind: 'resume' }),
    async remove(name) {
      assertName(name, 'remove')
      await askConsumer(ports, name, { kind: 'remove' })
      onChange(name)
    },
  }
}

/** Adds the message of the last failure, if the leader has it and the caller may see it. */
export async function withMessage(
  ports: AskingPorts,
  { failure, ...info }: ConsumerInfo,
): Promise<ConsumerInfo> {
  if (failure === undefined) return info
  const known = await askConsumers<{ offset: number; message: string } | undefined>(ports, info.name, {
    kind: 'message',
  }).catch((error: unknown) => {
    if (errorCode(error) !== 'STORE_NOT_AUTHORIZED') throw error
  })
  return {
    ...info,
    failure: known?.offset === failure.offset ? { ...failure, message: known.message } : failure,
  }
}
