import t from 'tap'

t.test('an expected array matches only an array of its length', async (t) => {
  t.match({ isr: [2], other: 1 }, { isr: [2] })
  for (const method of ['notMatch', 'notHas'] as const) {
    t[method]({ isr: [2, 1] }, { isr: [2] })
    t[method]({ records: ['x'] }, { records: [] })
  }
})
