/** Numbers for the ids of log directories: a cluster has few of them, and every replica names one. */
export class DirectoryNumbers {
  readonly #numbers = new Map<string, number>()
  readonly #ids: string[] = []

  numberOf(id: string): number {
    const known = this.#numbers.get(id)
    if (known !== undefined) return known
    this.#numbers.set(id, this.#ids.length)
    return this.#ids.push(id) - 1
  }

  idOf(number: number): string {
    return this.#ids[number] as string
  }
}
