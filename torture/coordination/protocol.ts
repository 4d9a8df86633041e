/** What an instance tells of. Times in milliseconds on the machine's clock that never goes back. */
export type Report =
  /** It holds the lock and reads the file; `token` fences earlier holders. */
  | { readonly kind: 'read'; readonly token: number }
  /** It writes to the file, having looked at its signal. */
  | { readonly kind: 'write'; readonly token: number; readonly value: number }
  /** It asks whether a run is its own. */
  | { readonly kind: 'asks'; readonly dueAt: number }
  /** It was told: if it is, it has run. */
  | { readonly kind: 'ran' | 'refused' | 'gave up'; readonly dueAt: number }
  | ({ readonly kind: 'setting' } & SettingCall)

/** A change of a setting, and what came of it. */
export interface SettingCall {
  readonly path: string
  readonly value: string
  /** What it was to replace: a revision, and the value that the instance knew there. */
  readonly expected?: { readonly revision: number; readonly value?: string }
  readonly invokedMs: number
  /** Absent if the outcome is unknown. */
  readonly returnedMs?: number
  readonly outcome: 'done' | 'conflict' | 'not done' | 'unknown'
  /** Its own, or that of what stood in its way. */
  readonly revision?: number
}

/** The file's response: its value, or nothing if a later holder has fenced this one. */
export interface FileAnswer {
  readonly value: number | undefined
}
