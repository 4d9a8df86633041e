import { start } from '../../monitor/browser/shared/shell.tsx'
import type { Pages } from '../src/pages.ts'
import { Cluster } from './pages/cluster.tsx'
import { Group, Groups } from './pages/groups.tsx'
import { Diff, Log } from './pages/log.tsx'
import { Records } from './pages/records.tsx'
import { Partitions, Topics } from './pages/topics.tsx'

start<Pages>({
  sections: [
    ['cluster', 'Cluster'],
    ['topics', 'Topics'],
    ['groups', 'Consumer groups'],
    ['log', 'Metadata log'],
  ],
  pages: {
    cluster: ['cluster', Cluster],
    topics: ['topics', Topics],
    partitions: ['topics', Partitions],
    records: ['topics', Records],
    groups: ['groups', Groups],
    group: ['groups', Group],
    log: ['log', Log],
    diff: ['log', Diff],
  },
  subjectKeys: ['topic', 'partition', 'group', 'from', 'to'],
})
