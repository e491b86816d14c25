import type { Format, ScenarioStep } from './etcdctl-scenario.ts';

/**
 * Steps for etcdctl 3.5 only: each kind of output in every format that it supports, and commands that 3.4 does not have
 * or answers incompletely.
 */
const every: readonly Format[] = ['simple', 'json', 'fields', 'table', 'protobuf'];
const simple: readonly Format[] = ['simple'];

function step(text: string, message?: string, formats: readonly Format[] = every): ScenarioStep {
  return {
    args: text.split(' '),
    formats: message === undefined ? formats.filter((format) => format !== 'protobuf') : formats,
    ...(message === undefined ? {} : { message: `etcdserverpb.${message}` }),
  };
}

const interactive = 'value("n1") = "1"\n\nput n1 "two words"\nget n1\n\nget n2\n\n';

export const everyFormatSteps: readonly ScenarioStep[] = [
  step('put n1 1', 'PutResponse'),
  step('put n1 1 --prev-kv', 'PutResponse'),
  step('put n2 "2"', 'PutResponse'),
  step('get n1', 'RangeResponse'),
  step('get n --prefix --keys-only', 'RangeResponse'),
  step('get n --prefix --count-only', 'RangeResponse'),
  step('get none', 'RangeResponse'),
  step('get n1 --rev=1', 'RangeResponse'),
  step('del n2 --prev-kv', 'DeleteRangeResponse'),
  { args: ['txn', '-i'], input: interactive, formats: ['simple', 'json', 'fields', 'table'] },
  { args: ['txn', '--interactive=true'], input: 'bad("n1") = "1"\n\n\n\n', formats: simple },
  step('put lk v --lease=4d', 'PutResponse'),
  step('lease timetolive 4d', 'LeaseTimeToLiveResponse', ['simple', 'json', 'fields', 'table']),
  step('lease timetolive 4d --keys', 'LeaseTimeToLiveResponse', ['simple', 'json', 'fields', 'table']),
  step('lease list', 'LeaseLeasesResponse'),
  step('lease keep-alive --once 4d', 'LeaseKeepAliveResponse', ['simple', 'json', 'fields', 'table']),
  step('lease revoke 4d', 'LeaseRevokeResponse', simple),
  step('get lk --prefix', 'RangeResponse'),
  step('lease revoke 4d', 'LeaseRevokeResponse'),
  step('endpoint hashkv', undefined, ['simple', 'json', 'fields', 'table', 'protobuf']),
  step('endpoint hashkv --cluster', undefined, ['simple', 'table']),
  step('endpoint health', undefined, ['simple', 'json', 'table']),
  step('member list', 'MemberListResponse', ['simple', 'json', 'fields', 'table']),
  step('compaction 4 --physical', 'CompactionResponse', simple),
  step('compaction 3 --physical', undefined, simple),
  step('get n1 --rev=3', 'RangeResponse'),
  step('endpoint hashkv --rev=5', undefined, ['simple', 'json', 'table']),
  step('endpoint hashkv --rev=2', undefined, simple),
  step('endpoint hashkv --rev=9999', undefined, simple),
  step('defrag', undefined, simple),
  step('defrag --cluster', undefined, simple),
  step('alarm list', 'AlarmResponse'),
  step('alarm disarm', 'AlarmResponse'),
  ...[
    'role add rr',
    'role grant-permission rr readwrite a c',
    'role grant-permission rr read p/ --prefix',
    'role grant-permission rr write q --from-key',
    'role get rr',
    'role revoke-permission rr a c',
    'role revoke-permission rr a c',
    'role revoke-permission rr p/ --prefix',
    'role revoke-permission rr q --from-key',
    'role get rr',
    'role list',
    'user add uu:pw',
    'user add uu:pw',
    'user grant-role uu rr',
    'user get uu',
    'user get uu --detail',
    'user list',
    'user revoke-role uu rr',
    'user delete uu',
    'role delete rr',
    'role delete rr',
    'auth status',
    'auth enable',
    'auth disable',
  ].map((text) => step(text)),
  step('check datascale --load=x', undefined, simple),
  step('check perf --load=x', undefined, simple),
  step('snapshot save', undefined, simple),
  step('elect', undefined, simple),
  step('watch', undefined, simple),
  step('make-mirror', undefined, simple),
];
