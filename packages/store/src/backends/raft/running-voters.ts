import { errorCode } from '@quorate/base'

/** Whether the process that `ask` contacts may be running. It is not if its machine refuses connections. */
export async function mayRun(ask: () => Promise<unknown>): Promise<boolean> {
  try {
    await ask()
    return true
  } catch (error) {
    return errorCode(error) !== 'TRANSPORT_REFUSED'
  }
}

/** Whether a majority of the voters may be running. It resolves as soon as that is certain, without waiting for silent voters. */
export function mayHaveMajority(voters: readonly Promise<boolean>[]): Promise<boolean> {
  const majority = Math.floor(voters.length / 2) + 1
  let running = 0
  let gone = 0
  return new Promise((resolve) => {
    // A node that knows no voters yet knows nothing against them.
    if (voters.length === 0) resolve(true)
    for (const voter of voters) {
      void voter.then((mayRun) => {
        if (mayRun) running += 1
        else gone += 1
        if (running >= majority) resolve(true)
        if (voters.length - gone < majority) resolve(false)
      })
    }
  })
}
