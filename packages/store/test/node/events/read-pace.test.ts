import { systemClock } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'
import { ConnectionGate, ResponseTurns } from '@quorate/transport/internal'
import t from 'tap'
import { ReadPace } from '../../../src/node/events/read-pace.ts'
import { range } from '../../support/notes.ts'

/** Each page fills the queue for one turn of the event loop. */
class SlowGate extends ConnectionGate {
  isBlocked = false
  roomFor = (): undefined => undefined

  async send(): Promise<void> {
    this.isBlocked = true
    await afterOthers()
    this.isBlocked = false
    this.sent()
  }
}

t.test('room for one page does not wake all the readers of a connection', async (t) => {
  const readers = 200
  const gate = new SlowGate(new ResponseTurns())
  const wait = gate.wait.bind(gate)
  let waits = 0
  gate.wait = (...given) => (waits++, wait(...given))
  const pace = new ReadPace(systemClock)
  const read = async (): Promise<void> => {
    await pace.enter({ gate, context: new AbortController() })
    void gate.send()
    pace.leave()
  }
  await Promise.all(range(readers).map(read))
  t.ok(waits < 20 * readers, `${waits} waits`)
})
