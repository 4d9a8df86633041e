import * as etcdServers from '@quorate/testkit/etcd'
import * as postgresqlServer from '@quorate/testkit/postgresql'
import { etcd, postgresql } from './data/engines.ts'
import { testFixture } from './data/test-fixture.ts'

testFixture('postgresql', postgresql, !postgresqlServer.findPostgresql() && postgresqlServer.notInstalled)
testFixture('etcd', etcd, !etcdServers.findEtcd() && etcdServers.notInstalled)
