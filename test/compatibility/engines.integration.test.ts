import * as etcdServers from '@quorate/testkit/etcd'
import * as postgresqlServer from '@quorate/testkit/postgresql'
import { etcd, postgresql, postgresqlDiskTables, postgresqlHistory, postgresqlSpans } from './data/engines.ts'
import { testFixture } from './data/test-fixture.ts'

const withoutPostgresql = !postgresqlServer.findPostgresql() && postgresqlServer.notInstalled

testFixture('postgresql', postgresql, withoutPostgresql)
testFixture('postgresql-history', postgresqlHistory, withoutPostgresql)
testFixture('postgresql-disk-tables', postgresqlDiskTables, withoutPostgresql)
testFixture('postgresql-spans', postgresqlSpans, withoutPostgresql)
testFixture('etcd', etcd, !etcdServers.findEtcd() && etcdServers.notInstalled)
