/** Where the parts of one seed report to. */
export interface Observer {
  /** Fails the seed. The product would catch a thrown error. */
  readonly violate: (message: string) => void
  readonly count: (what: string) => void
  /** Absent unless the seed is traced. */
  readonly trace: ((line: string) => void) | undefined
}
