import t from 'tap'
import { drillNames, runDrillAlone } from '../../src/store/drill-scenario.ts'

for (const [seed, name] of drillNames.entries())
  t.test(`the status names a voter that is ${name}`, async (t) => {
    const { reach, voters } = await runDrillAlone(seed)
    const expected = {
      causesNamed: 1,
      wrongClocksLed: Number(name === 'skewed'),
      spareVotersStopped: Number(voters === 5),
    }
    t.match(reach, expected)
  })
