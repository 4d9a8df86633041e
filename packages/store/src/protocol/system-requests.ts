import { ByteReader } from '../schema/bytes/byte-reader.ts'
import { ByteWriter } from '../schema/bytes/byte-writer.ts'
import { readPlain, writePlain } from '../schema/codecs/plain-value.ts'
import type { Machine } from '../state-machine/machine.ts'
import { type Advance, advanceSchema } from '../state-machine/system/consumer-rows.ts'
import { consumersCommand } from '../state-machine/system/consumers-command.ts'
import { importCommand } from '../state-machine/system/import-command.ts'
import type { CommandRequest } from './reply.ts'

/** Begins the name of a command whose input begins with an advance. */
const prefix = `${consumersCommand}.`

/** The name and the input under which a command commits together with the position of a consumer. */
export function withAdvance(
  command: string,
  input: Uint8Array,
  advance: Advance,
): readonly [string, Uint8Array] {
  const out = new ByteWriter(128 + input.length)
  writePlain(out, advance)
  out.raw(input)
  return [prefix + command, out.written()]
}

/** The request as the leader executes it. @throws Error for a malformed one */
export function unwrapped(request: CommandRequest, engine: Pick<Machine, 'decodeInput'>): CommandRequest {
  const { command, input } = request
  if (command[0] !== '.') return request
  if (command === importCommand)
    return {
      ...request,
      timeMs: (engine.decodeInput(request) as Pick<CommandRequest, 'timeMs'> | undefined)?.timeMs,
    }
  const { length } = prefix
  if (!command.startsWith(prefix) || command[length] === '.') return request
  const from = new ByteReader().reset(input)
  const advance = advanceSchema.parse(readPlain(from))
  return { ...request, command: command.slice(length), input: input.subarray(from.at), advance }
}
