import type { ConfigChange } from '@quorate/coordination'
import { check } from '../../checks/violation.ts'
import type { History } from './history.ts'

/** The settings that a watcher knows, across the instances on which it resumes. */
export class WatchedSettings {
  /** Of the last step. */
  revision: number | undefined
  readonly prefix: string
  readonly #history: History
  #values = new Map<string, unknown>()

  constructor(history: History, prefix: string) {
    this.#history = history
    this.prefix = prefix
  }

  /** Applies a step, after which the watcher must know every setting at its revision. */
  take({ revision, isReset, settings, deleted }: ConfigChange): void {
    check(
      revision > (this.revision ?? -1),
      'revisions grow',
      () => `a watch comes to ${revision} after ${this.revision}`,
    )
    if (isReset) this.#values = new Map()
    for (const path of deleted) this.#values.delete(path)
    for (const { path, value } of settings) this.#values.set(path, value)
    this.revision = revision
    const there = [...this.#history.settingsAt(revision)].filter(([path]) => path.startsWith(this.prefix))
    const missed = there.find(([path, { value }]) => this.#values.get(path) !== value)
    check(
      missed === undefined && there.length === this.#values.size,
      'a watch misses nothing',
      () => `at ${revision} it has ${this.#values.size} of ${there.length} settings, not ${missed?.[0]}`,
    )
  }
}

/** Checks the results of setting changes. */
export class SettingCheck {
  readonly #history: History
  /** The highest acknowledged revision. */
  #newest = 0

  constructor(history: History) {
    this.#history = history
  }

  /** The revision that any change requested now must exceed. */
  get newest(): number {
    return this.#newest
  }

  /** `path` was changed with `revision`, where `expected` was the one before, by a call that was made when `newest` was known. */
  changed(path: string, revision: number, newest: number, expected: number | undefined): void {
    const isChanged = this.#history.versions(path).some((version) => version.revision === revision)
    check(
      isChanged ? revision > newest : revision >= newest,
      'revisions grow',
      () => `${path} was changed at ${revision}, after ${newest}`,
    )
    this.#newest = Math.max(this.#newest, revision)
    if (expected === undefined) return
    const before = this.#history.versions(path).findLast((version) => version.revision < revision)
    const found = before?.value === undefined ? 0 : before.revision
    check(
      found === expected,
      'revisions grow',
      () => `${path} was changed at ${revision} on revision ${found}, and ${expected} was expected`,
    )
  }
}
