/** The child of served-process.test.ts. */
import { readTask, reportFailure, serve } from '../src/index.ts'

const operations = {
  task: async () => readTask(),
  echo: async (value: number) => value,
  variable: async (name: string) => process.env[name],
  reject: () => Promise.reject(Object.assign(new Error('refused'), { code: 'SOME_CODE' })),
  hang: () => new Promise<never>(() => undefined),
  report: () => reportFailure(new Error('in the background')),
  async crash(message: string) {
    process.stderr.write(`starting\n${message}\n`)
    process.exit(3)
  },
}

/** What the child can be asked to do. */
export type Operations = typeof operations

serve(operations)
