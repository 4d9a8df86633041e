import * as etcdServers from '@quorate/testkit/etcd'
import * as postgresqlServer from '@quorate/testkit/postgresql'
import {
  etcd,
  etcdId,
  postgresql,
  postgresqlDiskTables,
  postgresqlHistory,
  postgresqlId,
  postgresqlSpans,
} from './data/engines.ts'
import { testFixture } from './data/test-fixture.ts'

const withoutPostgresql = !postgresqlServer.findPostgresql() && postgresqlServer.notInstalled
const withoutEtcd = !etcdServers.findEtcd() && etcdServers.notInstalled

testFixture('postgresql', postgresql, withoutPostgresql)
testFixture('postgresql-history', postgresqlHistory, withoutPostgresql)
testFixture('postgresql-disk-tables', postgresqlDiskTables, withoutPostgresql)
testFixture('postgresql-spans', postgresqlSpans, withoutPostgresql)
testFixture('postgresql-id', postgresqlId, withoutPostgresql)
testFixture('etcd', etcd, withoutEtcd)
testFixture('etcd-id', etcdId, withoutEtcd)
