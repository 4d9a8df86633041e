import { sleep } from '@quorate/base'
import { type Scenarios, served, write } from '../scenarios/scenario.ts'

const needs = { mayLose: false }

/** A first attempt arrives late, or its response does not. The history shows a command that has run again. */
export const tableScenarios: Scenarios = {
  /** The state has changed since the repeat was refused. */
  lateAfterRefusal: {
    needs,
    async run(context) {
      const { run, system, clients } = context
      for (let count = 0; count < 6; count++) {
        system.wires.stragglers = clients.refusalShare = 1
        await run.settle(clients.write(0))
        clients.refusalShare = 0
        await write(context, 1)
      }
      await run.pass(2_500)
    },
  },
  lateAfterExpiry: {
    needs,
    async run(context) {
      const { run, system } = context
      system.wires.stragglers = 1
      await write(context, 1)
      system.clocks.advanceAll(100_000)
      await write(context, 1)
      await run.pass(2_500)
    },
  },
  /** The first attempt takes effect, and its receipt expires before the repeat arrives. */
  repeatAfterExpiry: {
    needs,
    async run(context) {
      const { run, system, clients } = context
      const { wires, cluster, clocks } = system
      wires.stragglers = 1
      const written = clients.write(0, clients.patient)
      await run.within(1_000, () => wires.stragglers === 0, 1)
      const held = sleep(cluster.clock, 2_800)
      wires.intercept = (from) => (from === 'client-2' ? held : undefined)
      await run.pass(2_500)
      clocks.advanceAll(100_000)
      await served(context, () => clients.write(0))
      await run.settle(written)
      wires.intercept = () => undefined
    },
  },
}
