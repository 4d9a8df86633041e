type Work = (index: number) => Promise<unknown>

export async function oneByOne(times: number, work: Work): Promise<void> {
  for (let index = 0; index < times; index += 1) await work(index)
}

export async function atOnce(times: number, work: Work): Promise<void> {
  await Promise.all(Array.from({ length: times }, (_, index) => work(index)))
}
