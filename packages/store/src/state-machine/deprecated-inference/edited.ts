import type { Provenance } from './provenance.ts'

/** A value that was assigned to a field of `edit()` after the field was read. */
export class Edited {
  readonly value: unknown
  /** What the read returned. */
  readonly before: unknown
  /** `+=` reads and assigns in one function. */
  readonly isByReader: boolean

  constructor(value: unknown, before: unknown, isByReader: boolean) {
    this.value = value
    this.before = before
    this.isByReader = isByReader
  }

  /**
   * Whether an operator such as `+=` computed the value. The text shows only that the command has one for this name, so a value
   * that is also in the input needs more evidence.
   *
   * @returns `input`: it is an unconverted input that something else assigned; `unclear`: it may be either
   */
  originIn(provenance: Provenance, name: string | undefined): 'update' | 'input' | 'unclear' | 'other' {
    const { value, isByReader } = this
    if (typeof value !== 'number' && typeof value !== 'bigint') return 'other'
    if (!provenance.hasInText('updated', name) || provenance.hasInText('assigned', name)) return 'other'
    if (!provenance.allInputs.some((input) => input.has(value))) return 'update'
    if (isByReader && !provenance.texts.some(({ lendsRows }) => lendsRows)) return 'update'
    if (this.#hasOperand(provenance)) return isByReader ? 'update' : 'unclear'
    return isByReader ? 'unclear' : 'input'
  }

  /** Whether an operator of the text leads from `before` to `value` with an input or a literal. */
  #hasOperand({ allInputs, texts }: Provenance): boolean {
    const before = Number(this.before)
    const value = Number(this.value)
    const operands = [
      1,
      ...[...allInputs, ...texts.map(({ literals }) => literals)].flatMap((some) => Array.from(some.keys())),
    ]
    return operands.some((operand) => {
      if (typeof operand !== 'number' && typeof operand !== 'bigint') return false
      const n = Number(operand)
      const results = Object.entries({ '+': before + n, '-': before - n, '*': before * n, '/': before / n })
      return results.some(
        ([sign, result]) => result === value && texts.some(({ operators }) => operators.has(sign)),
      )
    })
  }
}
