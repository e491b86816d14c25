export type Format = 'simple' | 'json' | 'fields' | 'table' | 'protobuf';

/** One etcdctl command, run in order against both servers, once for each format. */
export interface ScenarioStep {
  readonly args: readonly string[];
  /** Default: simple and json. */
  readonly formats?: readonly Format[];
  readonly input?: string;
  /** Message that -w protobuf prints. */
  readonly message?: string;
  /** A known difference: the reason, and a pattern for our output. The outputs must then really differ. */
  readonly differs?: { readonly because: string; readonly ours: RegExp };
}

const all: readonly Format[] = ['simple', 'json', 'fields', 'protobuf'];
const simple: readonly Format[] = ['simple'];

function step(text: string, rest: Omit<ScenarioStep, 'args'> = {}): ScenarioStep {
  return { args: text.split(' '), ...rest };
}
const get = (text: string): ScenarioStep =>
  step(`get ${text}`, { formats: all, message: 'etcdserverpb.RangeResponse' });
const put = (text: string): ScenarioStep => step(`put ${text}`, { formats: all, message: 'etcdserverpb.PutResponse' });
const del = (text: string): ScenarioStep =>
  step(`del ${text}`, { formats: all, message: 'etcdserverpb.DeleteRangeResponse' });
const orders = ['CREATE', 'KEY', 'MODIFY', 'VALUE', 'VERSION'].flatMap((target) =>
  ['ASCEND', 'DESCEND'].flatMap((order) =>
    ['', ' --limit=2'].map((limit) =>
      step(`get --prefix k --sort-by=${target} --order=${order}${limit}`, { formats: ['json'] }),
    ),
  ),
);

export const keyValueSteps: readonly ScenarioStep[] = [
  put('k1 three'),
  put('k2 one'),
  put('k3 two'),
  put('k1 four --prev-kv'),
  put('k4 x --prev-kv'),
  put('k/5'),
  get('k1'),
  get('none'),
  get('k1 k3'),
  get('--prefix k'),
  get('--from-key k3'),
  get('--prefix k --limit=2'),
  get('--prefix k --keys-only'),
  step('get --prefix k --count-only', { formats: ['json', 'fields'] }),
  step('get k1 --print-value-only', { formats: simple }),
  get('k1 --rev=2'),
  get('k1 --rev=999999'),
  get('k1 --consistency=s'),
  step('get k1 --hex', { formats: simple }),
  ...orders,
  step('get --prefix k --sort-by=BAD', { formats: simple }),
  step('get', { formats: simple }),
  step('get a b c', { formats: simple }),
  step('put', { formats: simple }),
  step('put k1 v --ignore-value', { formats: simple }),
  step('put k1 --ignore-value', { formats: simple }),
  step('put nokey --ignore-value', { formats: simple }),
  step('put nokey v --ignore-lease', { formats: simple }),
  step('put k1 v --lease=7b', { formats: simple }),
  { args: ['put', 'piped'], input: 'from stdin', formats: simple },
  get('piped'),
  { args: ['get', ''], formats: simple },
  { args: ['put', '', 'x'], formats: simple },
  del('k1'),
  del('k1'),
  del('k2 --prev-kv'),
  del('--prefix k --prev-kv'),
  del('--from-key zzz'),
  step('del', { formats: simple }),
];

const txn = (input: string, formats: readonly Format[] = ['simple', 'json', 'protobuf']): ScenarioStep => ({
  args: ['txn'],
  input,
  formats,
  message: 'etcdserverpb.TxnResponse',
});

export const transactionSteps: readonly ScenarioStep[] = [
  put('t1 1'),
  put('t2 2'),
  txn('value("t1") = "1"\n\nput t1 changed\nget t1\n\nput t1 not\n\n'),
  txn('value("t1") = "nope"\nver("t2") > "0"\n\nput t1 a\n\nget t2\ndel t2\n\n'),
  txn('mod("t1") > "3"\ncreate("t1") < "999"\nver("t9") = "0"\n\nput t9 new\n\n\n'),
  txn('nonsense\n\n\n\n', ['simple']),
];

export const compactionSteps: readonly ScenarioStep[] = [
  step('endpoint hashkv', { formats: ['simple', 'json'] }),
  step('endpoint hashkv --rev=4', { formats: ['simple', 'json'] }),
  step('compaction 8', { formats: simple }),
  step('compaction 8', { formats: simple }),
  step('compaction 999999', { formats: simple }),
  step('compaction x', { formats: simple }),
  step('get k1 --rev=3', { formats: simple }),
  step('watch k1 --rev=3'),
  step('compaction 9223372036854775807', { formats: simple }),
  step('endpoint hashkv', { formats: ['simple', 'json'] }),
  step('endpoint hashkv --rev=9', { formats: ['simple', 'json'] }),
  step('compaction 20 --physical', { formats: simple }),
  step('endpoint hashkv', { formats: ['simple', 'json'] }),
  step('defrag', { formats: simple }),
  step('defrag --cluster', { formats: simple }),
];

export const leaseSteps: readonly ScenarioStep[] = [
  step('lease grant 1000', { formats: ['simple', 'json', 'fields'] }),
  step('lease grant 99999999999', { formats: simple }),
  step('lease grant x', { formats: simple }),
  step('lease list', {
    formats: ['simple'],
    differs: { because: 'the IDs differ, and so does their order; both list all leases', ours: /found 3 leases/ },
  }),
  // It ends after two seconds.
  step('lease grant 0', { formats: ['json'] }),
  step('lease timetolive 7b', { formats: ['simple', 'json', 'fields'] }),
  step('lease revoke 7b', { formats: simple }),
  step('lease keep-alive --once 7b', { formats: ['simple', 'json'] }),
  step('lease keep-alive 7b', { formats: simple }),
];

export const clusterSteps: readonly ScenarioStep[] = [
  step('member list', { formats: ['simple', 'json', 'fields', 'table'] }),
  step('member remove 7b', { formats: simple }),
  step('member promote 7b', { formats: simple }),
  step('member update 7b --peer-urls=http://127.0.0.1:1', { formats: simple }),
  step('member add', { formats: simple }),
  step('member add x --peer-urls=bad', { formats: simple }),
  step('endpoint health', { formats: ['simple', 'json'] }),
  step('endpoint health --cluster', { formats: simple }),
  ...(['simple', 'json', 'fields', 'table'] as const).map((format) =>
    step('endpoint status', {
      formats: [format],
      differs: { because: 'version, size of the file, index of the log', ours: /3\.6\.8/ },
    }),
  ),
  step('alarm list', { formats: simple }),
  step('alarm list', {
    formats: ['json', 'fields'],
    differs: {
      because: '3.4 leaves the header out, on which its own -w fields crashes; later versions fill it in',
      ours: /"?cluster_id"?|ClusterID/,
    },
  }),
  step('alarm disarm', { formats: ['simple', 'json'] }),
  step('move-leader 7b', { formats: simple }),
  step('move-leader', { formats: simple }),
  step('version', { formats: simple }),
  step('elect', { formats: simple }),
  step('lock l1 echo held', { formats: simple }),
  step('lock l1 false', { formats: simple }),
  step('check', { formats: simple }),
  step('nonsense', { formats: simple }),
];

const admin = '--user root:r00t';
const asUser = '--user u:pw';

export const authSteps: readonly ScenarioStep[] = [
  ...[
    'auth enable',
    'user add u:pw',
    'user add u:pw',
    'user add root:r00t',
    'user add nopass --no-password',
    'user add cert:pw',
    'user get u',
    'user get none',
    'user list',
    'role add r',
    'role add r',
    'role list',
    'role grant-permission r read ra rc',
    'role grant-permission r write w --prefix',
    'role grant-permission r readwrite x',
    'role grant-permission r readwrite z --from-key',
    'role grant-permission none read a',
    'role grant-permission r bad a',
    'role get r',
    'role get none',
    'user grant-role u r',
    'user grant-role u r',
    'user grant-role u none',
    'user grant-role none r',
    'role revoke-permission r nothing',
    'role grant-permission r readwrite gone',
    'role revoke-permission r gone',
    'role delete none',
    'user delete none',
    'user revoke-role u none',
    'user revoke-role none r',
    'user grant-role root root',
    'role add root',
  ].map((text) => step(text, { formats: ['simple', 'json'] })),
  step('role get root', {
    differs: { because: 'since 3.5 the role root shows that it may do everything', ours: /open ended|permType/ },
  }),
  { args: ['user', 'passwd', 'u', '--interactive=false'], input: 'pw\n', formats: simple },
  step('auth status', { formats: simple }),
  step('auth enable', { formats: simple }),
  step('auth enable', { formats: simple }),
  step(`defrag ${asUser}`, {
    formats: simple,
    differs: {
      because: 'upstream does not convert errors of maintenance calls: Unknown, "auth: permission denied"',
      ours: /etcdserver: permission denied/,
    },
  }),
  step('compaction 30', {
    formats: simple,
    differs: {
      because: 'only root may compact, as in 3.6.9; earlier versions allowed any user',
      ours: /user name is empty/,
    },
  }),
  step(`endpoint hashkv ${admin}`, {
    formats: simple,
    differs: { because: 'the keys left by lock and elect contain lease IDs', ours: /CLIENT, \d+/ },
  }),
  ...[
    `get ra`,
    `get ra ${asUser}`,
    `get ra rc ${asUser}`,
    `get r ${asUser}`,
    `get ra rd ${asUser}`,
    `put w1 v ${asUser}`,
    `put ra v ${asUser}`,
    `put x v --prev-kv ${asUser}`,
    `put w1 v --prev-kv ${asUser}`,
    `del w --prefix ${asUser}`,
    `del a ${asUser}`,
    `get z --from-key ${asUser}`,
    `get x ${asUser}`,
    `get x --user u:bad`,
    `get x --user none:pw`,
    `get x --user nopass:`,
    `get anything ${admin}`,
    `get --from-key a ${admin}`,
    `user get u ${asUser}`,
    `user get root ${asUser}`,
    `user list ${asUser}`,
    `role get r ${asUser}`,
    `role get root ${asUser}`,
    `role list ${asUser}`,
    `user list ${admin}`,
    `role get r ${admin}`,
    `user add u2:pw ${asUser}`,
    `user delete root ${admin}`,
    `user revoke-role root root ${admin}`,
    `role delete root ${admin}`,
    `role revoke-permission r x ${admin}`,
    `get x ${asUser}`,
    `role delete r ${admin}`,
    `get ra ${asUser}`,
    `user delete u ${admin}`,
    `get ra ${asUser}`,
    `auth disable`,
    `auth disable ${asUser}`,
    `auth disable ${admin}`,
    'user list',
    'role list',
    'get ra',
  ].map((text) => step(text, { formats: simple })),
];
