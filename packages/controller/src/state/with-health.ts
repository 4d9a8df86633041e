import type { Definition } from '@quorate/store'
import type { HealthCheck } from '@quorate/store/internal'

/** Lets a part supply gauges and problems to every store that has it. `create` is called once for each node. */
export function withHealth<Part extends object, D extends Definition>(
  part: Part,
  create: () => HealthCheck<D>,
): Part {
  return Object.defineProperty(part, Symbol.for('quorate.health'), { value: create })
}
