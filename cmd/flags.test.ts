import { checkAccepted, type AcceptedFlags } from '../pkg/base/flags/accepted-flags.ts';
import { parseOptions, type OptionRow } from '../pkg/base/options.ts';
import { optionRows as cloudOptions } from './cloud-controller-manager/options.ts';
import { acceptedFlags as acceptedByEtcd } from './etcd/accepted-options.ts';
import { etcdOptions } from './etcd/options.ts';
import { acceptedFlags as acceptedByApiserver } from './kube-apiserver/accepted-options.ts';
import { optionRows as apiserverOptions } from './kube-apiserver/options.ts';
import { optionRows as managerOptions } from './kube-controller-manager/options.ts';
import { optionRows as networkOptions } from './node-network/main.ts';
import { recordedFacts } from '../pkg/base/testing/recorded.ts';

const processes: readonly (readonly [name: string, rows: readonly OptionRow[], accepted: AcceptedFlags])[] = [
  ['etcd', etcdOptions, acceptedByEtcd],
  ['kube-apiserver', apiserverOptions, acceptedByApiserver],
];

describe.each(processes)('%s', (name, rows, accepted) => {
  const warningsOf = (...argv: readonly string[]): readonly string[] =>
    checkAccepted(accepted, parseOptions({ name, version: '', description: '', rows }, argv));
  test('no flag is declared twice', () => {
    expect(new Set(rows.map((row) => row.name)).size).toBe(rows.length);
  });
  test('default values are silent; a flag without effect causes a warning; an unsupported flag that matters is rejected', () => {
    expect(warningsOf()).toEqual([]);
    const [warned, refused] = [
      accepted.warned.find(([, type]) => type === 'string'),
      accepted.refused.find(([, type]) => type === 'string'),
    ];
    expect(warningsOf(`--${warned?.[0] ?? ''}=x`)).toEqual([`--${warned?.[0] ?? ''} is ignored: ${warned?.[3] ?? ''}`]);
    expect(() => warningsOf(`--${refused?.[0] ?? ''}=x`)).toThrow(
      `--${refused?.[0] ?? ''}=x is not supported: ${refused?.[3] ?? ''}`,
    );
  });
  test('accepts or rejects every flag of upstream explicitly', () => {
    const { flags } = recordedFacts<{
      readonly flags: Readonly<Record<string, readonly { readonly name: string }[]>>;
    }>('flags');
    const known = new Set(['help', 'version', ...rows.map((row) => row.name)]);
    expect((flags[name] ?? []).map((flag) => flag.name).filter((flag) => !known.has(flag))).toEqual([]);
  });
});

test.each([
  ['kube-controller-manager', managerOptions],
  ['cloud-controller-manager', cloudOptions],
])('%s starts: no flag is declared twice', (name, rows) => {
  expect(parseOptions({ name, version: '', description: '', rows }, []).string('cloud-provider')).toBe('local');
});

test('node-network leaves the upstream default ports to kubelet and kube-proxy', () => {
  const taken = ['10248', '10249', '10250', '10255', '10256'];
  expect(taken).not.toContain(networkOptions.find(({ name }) => name === 'healthz-port')?.default);
});
