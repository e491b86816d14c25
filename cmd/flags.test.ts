import { checkFlags } from '../pkg/base/flags/check-flags.ts';
import { emulatedVersionVariable } from '../pkg/base/flags/emulated-version-flag.ts';
import { parseOptions, type OptionRow, type Options } from '../pkg/base/options.ts';
import { componentNames } from '../pkg/cluster/model/config/component-settings.ts';
import { flagDifferences, recordedFlags } from '../test/support/upstream-flags.ts';
import { flagTables } from '../pkg/cluster/component-flags/check-components.ts';
import { optionRows as cloudOptions } from './cloud-controller-manager/options.ts';
import { optionRows as networkOptions } from './node-network/main.ts';

const parse = (rows: readonly OptionRow[], ...argv: readonly string[]): Options =>
  parseOptions({ name: 'test', version: '', description: '', rows }, argv);

describe.each(componentNames)('%s', (name) => {
  const { rows } = flagTables[name];
  test('no flag is declared twice', () => {
    expect(new Set(rows.map((row) => row.name)).size).toBe(rows.length);
  });
  test('has every flag of upstream, with its type and short form', () => {
    expect(recordedFlags(name).length).toBeGreaterThan(50);
    expect(flagDifferences(rows, recordedFlags(name))).toEqual([]);
  });
  test('every default is valid, and causes no warning', () => {
    const defaults = rows.flatMap((row) => (row.default === undefined ? [] : [`--${row.name}=${row.default}`]));
    expect(checkFlags(parse(rows, ...defaults))).toEqual([]);
  });
});

test.each([
  ['etcd', /--cipher-suites .*TLS_AES_128_GCM_SHA256/],
  ['kube-apiserver', /--enable-admission-plugins .*\(NamespaceLifecycle, LimitRanger, .*\).* NodeRestriction/],
  ['kube-apiserver', /--authorization-mode .*Node, RBAC/],
  ['kube-controller-manager', /--controllers .* deployment-controller.*\n *Disabled-by-default.* token-cleaner/],
  ['kube-scheduler', /^ *kube:DRADeviceTaintRules=true\|false \(BETA - default=false\)$/m],
  ['kubelet', /--tls-cipher-suites .*TLS_AES_128_GCM_SHA256/],
  ['kubelet', /^ *QOSReserved=true\|false \(ALPHA - default=false\) \(no effect\)$/m],
  ['kube-proxy', /--feature-gates .*Options in Kubernetes/],
] as const)('the help of %s lists %s', (name, names) => {
  let help = '';
  const write = (text: string) => (help += text);
  jest.replaceProperty(process, 'env', { [emulatedVersionVariable]: '1.36' });
  jest.spyOn(process, 'stdout', 'get').mockReturnValue({ write } as never);
  jest.spyOn(process, 'exit').mockImplementation(() => {
    throw new Error('exit');
  });
  try {
    expect(() => parse(flagTables[name].rows, '-h')).toThrow('exit');
  } finally {
    jest.restoreAllMocks();
  }
  expect(help).toMatch(names);
});

describe('checkFlags', () => {
  const check = (line: string): readonly string[] =>
    checkFlags(parse(flagTables['kube-controller-manager'].rows, ...line.split(' ')));
  test.each([
    '--min-resync-period=720m',
    '--leader-elect --use-service-account-credentials=True',
    '--profiling=False --cluster-name=kind --logging-format=text',
    '-v=4 --namespace_sync_period 10s --leader-elect=0 --version=false',
  ])('%s is silent', (line) => {
    expect(check(line)).toEqual([]);
  });
  test('a warning says what the flag does not do', () => {
    expect(check('--kube-api-qps=100')).toEqual([
      '--kube-api-qps is ignored: the API server limits request rates, not the client',
    ]);
  });
  test.each([
    ['--enable-leader-migration', '--enable-leader-migration=true is not supported: '],
    ['--min-resync-period=12', '--min-resync-period: "12" is not a valid duration'],
    ['--concurrent-service-endpoint-syncs=51', '"51" must be between 1 and 50'],
    ['--attach-detach-reconcile-sync-period=10ms', '"10ms" must be at least 1000ms'],
    ['--logging-format=xml', '"xml" must be one of text, json'],
    ['--leader-elect false', '"false" is not a flag'],
    ['--leader-elect true', 'write --leader-elect=true'],
    ['--kubeconfg=a', 'unknown flag: --kubeconfg; did you mean --kubeconfig?'],
    ['--kubeconfig', 'flag needs an argument: --kubeconfig'],
  ])('%s is rejected', (line, message) => {
    expect(() => check(line)).toThrow(message);
  });
});

test('cloud-controller-manager starts: no flag is declared twice', () => {
  expect(parse(cloudOptions).string('cloud-provider')).toBe('local');
});

test('node-network leaves the upstream default ports to kubelet and kube-proxy', () => {
  const taken = ['10248', '10249', '10250', '10255', '10256'];
  expect(taken).not.toContain(networkOptions.find(({ name }) => name === 'healthz-port')?.default);
});
