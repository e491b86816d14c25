import { addOns } from '../../pkg/kubeadm/cluster/add-ons.ts';
import { addOnNames } from '../../pkg/cluster/model/settings/setting-types.ts';
import { checkComponents } from '../../pkg/cluster/component-flags/check-components.ts';
import { parseCommandLine, type CommandLine } from './command-line.ts';
import { withEntryPoint, type CommandName } from './command-names.ts';
import { commands } from './commands.ts';
import { complete } from './completion.ts';
import { commandHelp, componentsHelp, fullOverview, overview, visibleFlags } from './help.ts';
import { specOfFlags } from './spec-of-flags.ts';

const parse = (name: CommandName, text: string) => parseCommandLine(commands[name], text.split(' ')) as CommandLine;
const specOf = (text: string, file = {}) => specOfFlags(parse('create', text), __dirname, file);

test('the CLI lists every add-on of kubeadm', () => {
  expect(addOnNames).toEqual(['coredns', 'kube-proxy', ...addOns.map(({ name }) => name)]);
});

test.each([
  ['create', '--offline false'],
  ['delete', '--all false'],
  ['stop', '--force True'],
] as const)('"%s %s" does not take the value for the name of a cluster', (name, text) => {
  expect(() => parse(name, text)).toThrow(`write ${text.replace(' ', '=').toLowerCase()}`);
});

test('no line of any help is wider than 100 columns', () => {
  const texts = [overview(), fullOverview()];
  for (const [name, command] of Object.entries(commands)) texts.push(commandHelp(name, command, true));
  expect(texts.flatMap((text) => text.split('\n')).filter((line) => line.length > 100)).toEqual([]);
});

test('the overview and the help of create each fit into 40 lines', () => {
  expect(overview().split('\n').length).toBeLessThanOrEqual(40);
  expect(commandHelp('create', commands.create).split('\n').length).toBeLessThanOrEqual(40);
});

test('help --all has every command, and every flag that the help of create leaves out', () => {
  for (const name of Object.keys(commands)) expect(fullOverview()).toContain(`\n  ${name} `);
  const both = commandHelp('create', commands.create) + fullOverview();
  for (const { name } of visibleFlags(commands.create)) expect(both).toMatch(new RegExp(`^ +(-., )?--${name}\\b`, 'm'));
});

test.each([
  ['__complete kubectl desc', 'kubectl __complete desc'],
  ['__complete kind get ', 'cli kind __complete get '],
  ['__complete kubectl', 'cli __complete kubectl'],
  ['--version', 'cli --version'],
  ['create dev', 'cli create dev'],
  ['playground --port=1', 'playground --port=1'],
  ['kubelet --v=4', 'kubelet --v=4'],
  ['dashboard --open', 'cli dashboard --open'],
  ['page --port=1', 'page --port=1'],
])('"coxswain %s" is handled as "%s"', (typed, handled) => {
  expect(withEntryPoint(typed.split(' ')).join(' ')).toBe(handled);
});

test('flags override the values of a file and add to its lists', () => {
  const file = { workers: 4, quick: true, disable: ['ingress'], featureGates: { A: true, B: true } };
  const flags = '--workers 0 --quick=false --disable coredns --feature-gates B=false -v .:/a:ro --arg apiserver:x=a,b';
  expect(specOf(flags, file)).toEqual({
    workers: 0,
    quick: false,
    disable: ['ingress', 'coredns'],
    featureGates: { A: true, B: false },
    mounts: [{ hostPath: __dirname, nodePath: '/a', readOnly: true }],
    extraArgs: [{ component: 'kube-apiserver', name: 'x', value: 'a,b' }],
  });
});

test('the help shows only current names', () => {
  const help = [overview(), fullOverview(), componentsHelp(), commandHelp('create', commands.create, true)].join('');
  expect(help).not.toMatch(/\b(lab|page|play|machines?)\b/);
});

test('the port of --registry is optional', () => {
  const ports = ['--registry', '--registry dev', '--registry 5002', '--registry=5003'].map(
    (text) => specOf(text).registryPort,
  );
  expect(ports).toEqual([5001, 5001, 5002, 5003]);
  expect(parse('create', '--registry dev').args).toEqual(['dev']);
});

test.each([
  ['w1-k8s crictl ps -q --help', ['w1-k8s'], 'crictl ps -q --help'],
  ['w1-k8s --name dev -- ls -l', ['w1-k8s'], 'ls -l'],
  ['-- ls', [], 'ls'],
])('"shell %s" passes the command on', (text, args, passed) => {
  expect(parse('shell', text)).toMatchObject({ args, passed: passed.split(' ') });
});

test.each([
  ['--wrokers=1', 'unknown flag --wrokers'],
  ['--workers', '--workers needs a value'],
  ['--kubeconfig --quick', '--kubeconfig needs a value'],
  ['--workers=many', 'is not an integer'],
  ['--quick=maybe', 'must be true or false'],
  ['a b', 'unexpected argument "b"'],
  ['--driver=kvm', '--driver: must be one of namespaces, docker, vagrant'],
  ['--mirror=docker.io', 'is not REGISTRY=URL'],
  ['--feature-gates=A', 'is not NAME=true or NAME=false'],
  ['--feature-gates=Typo=true', 'unrecognized feature gate: Typo'],
  ['--arg=coredns:--v', 'the component: must be one of'],
  ['--arg=kubelet:--max-pod=5', 'kubelet: unknown flag --max-pod'],
  ['--arg=apiserver:--event-ttl=soon', 'is not a valid duration'],
  ['--arg=apiserver:--enable-admission-plugins=Typo', 'plugin "Typo" is unknown'],
  ['--arg=apiserver:--runtime-config=api/none=true', 'unknown key'],
])('"create %s" is rejected', (text, message) => {
  expect(() => checkComponents(specOf(text))).toThrow(message);
});

test('a feature gate without effect is reported', () => {
  expect(checkComponents(specOf('--feature-gates=DRADeviceTaintRules=true --arg=scheduler:v=4'))).toEqual([]);
  expect(checkComponents(specOf('--feature-gates=QOSReserved=true'))).toEqual([expect.stringContaining('no effect')]);
});

test.each([
  ['sta', 'status start'],
  ['delete ', 'dev test'],
  ['create --w', '--workers'],
  ['create --driver d', 'docker'],
  ['create --driver=d', '--driver=docker'],
  ['create --driver = d', 'docker'],
  ['create --config ', ''],
  ['shell --name test w', 'w1-test'],
  ['shell -- ', ''],
  ['url -n dev w', 'web-dev'],
  ['rollback test --to ', 'seeded-test'],
  ['rollback --state-dir=/state --to=', '--to=seeded-/state'],
  ['checkpoint --delete s', 'seeded-undefined'],
  ['diagnose --names', '--namespace'],
  ['diagnose -o j', 'json'],
  ['diagnose --fail-on=w', '--fail-on=warning'],
])('"%s" is completed with "%s"', async (typed, candidates) => {
  const named = (prefix: string) => async (cluster?: string) => [`${prefix}-${cluster}`];
  const known = {
    cluster: async () => ['dev', 'test'],
    node: named('w1'),
    service: named('web'),
    checkpoint: named('seeded'),
  };
  expect((await complete(typed.split(' '), known)).join(' ')).toBe(candidates);
});

test.each([
  ['mount', 'mounts', '.:/src'],
  ['ca', 'caFiles', 'commands.ts'],
  ['mirror', 'mirrors', 'docker.io=https://mirror.example'],
  ['port', 'ports', '[::1]:8080:80/udp@w1-k8s'],
] as const)('--%s=none empties the list', (flag, field, value) => {
  expect(specOfFlags(parse('start', `--${flag}=none`), __dirname)[field]).toEqual([]);
  expect(specOf(`--${flag}=none --${flag}=${value}`, specOf(`--${flag}=${value}`))[field]).toHaveLength(1);
});

test.each(['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kubelet', 'kube-proxy'])(
  "%s accepts upstream's logging flags",
  (component) => {
    const flags = [
      'vmodule=a=4',
      'logging-format=json',
      'log-flush-frequency=1s',
      'log-json-split-stream',
      'log-text-split-stream',
      'log-json-info-buffer-size=1Ki',
      'log-text-info-buffer-size=1Ki',
    ];
    const warnings = checkComponents(specOf(['v=4', ...flags].map((flag) => `--arg=${component}:${flag}`).join(' ')));
    expect(warnings).toHaveLength(flags.length);
  },
);
