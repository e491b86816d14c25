import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { linux, testWith } from '../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../pkg/base/testing/temporary-directory.ts';
import { startControlPlane } from '../../pkg/libraries/embedded/control-plane.ts';
import { runInProcess } from './main.ts';
import { allowsCredentialPlugin, readPreferences, withDefaultFlags } from './preferences.ts';

const header = 'apiVersion: kubectl.config.k8s.io/v1beta1\nkind: Preference\n';
const asksFirst = `${header}defaults: [{command: delete, options: [{name: interactive, default: "true"}]}]`;
let home: string;
let kuberc: string;

beforeEach(() => {
  home = temporaryDirectory('kuberc-');
  kuberc = path.join(home, '.kube/kuberc');
  mkdirSync(path.dirname(kuberc));
  process.env['KUBERC'] = kuberc;
});

async function kubectl(line: string, input = '') {
  const stdout = new PassThrough();
  const stderr = new PassThrough();
  const args = [`--kubeconfig=${home}/config`, ...line.split(' ')];
  const stdin = Readable.from([Buffer.from(input)]);
  const code = await runInProcess(args, { stdin, stdout, stderr }, new AbortController().signal);
  return { code, out: await text(stdout.end()), err: await text(stderr.end()) };
}

function withDefaults(content: string, line: string): string {
  writeFileSync(kuberc, content);
  return withDefaultFlags(line.split(' '), readPreferences({}, home)).join(' ');
}

test('"delete" asks first if the file says so', async () => {
  const plane = await startControlPlane({ controllers: [], scheduler: false });
  try {
    writeFileSync(path.join(home, 'config'), plane.kubeconfig);
    writeFileSync(kuberc, asksFirst);
    await kubectl('create configmap kept');
    expect((await kubectl('delete configmap kept', 'n\n')).out).toContain('Do you want to continue?');
    expect((await kubectl('get configmap kept -o name')).out).toBe('configmap/kept\n');
    expect((await kubectl('delete configmap kept --interactive=false')).out).toContain('deleted');
  } finally {
    await plane.stop();
  }
});

test.each([
  ['get pods', '--output=wide --context=test get pods'],
  ['-n a get pods -oyaml', '--context=test -n a get pods -oyaml'],
  ['get pods --context other --output=', 'get pods --context other --output='],
  ['describe pods', 'describe pods'],
  ['create deploy web', '--replicas=2 create deploy web'],
  ['create job web', 'create job web'],
])('"%s" becomes "%s"', (line, expected) => {
  const content = `${header}defaults:
- {command: get, options: [{name: output, default: wide}, {name: context, default: test}]}
- {command: create deployment, options: [{name: replicas, default: "2"}]}`;
  expect(withDefaults(content, line)).toBe(expected);
});

test('reads v1alpha1, after a document of an unknown version, and as Windows saves it', () => {
  const content = `\ufeffapiVersion: kubectl.config.k8s.io/v9\r\nkind: Preference\r\n---\r
apiVersion: kubectl.config.k8s.io/v1alpha1\r\nkind: Preference\r
overrides: [{command: delete, flags: [{name: interactive, default: "true"}]}]\r\n`;
  expect(withDefaults(content, 'delete pod a')).toBe('--interactive=true delete pod a');
});

test('a command does not run without a default that it cannot apply', () => {
  const content = asksFirst.replace('interactive', 'careful');
  expect(() => withDefaults(content, 'delete pod a')).toThrow('invalid flag careful for command delete');
  expect(() => withDefaults('defaults: [', 'delete pod a')).toThrow(`cannot read ${kuberc}`);
  expect(() => withDefaults('defaults: []', 'delete pod a')).toThrow('it has no Preference');
});

test('only a file that KUBERC names must exist', () => {
  expect(readPreferences({}, home)).toEqual({});
  expect(() => readPreferences({ KUBERC: kuberc }, home)).toThrow('ENOENT');
});

test.each([{ KUBERC: 'off' }, { KUBECTL_KUBERC: 'false' }])('%j disables the file', (env) => {
  writeFileSync(kuberc, asksFirst);
  expect(readPreferences(env, home)).toEqual({});
});

testWith(linux)('a credential plugin that the policy denies does not run', async () => {
  const marker = path.join(home, 'ran');
  const exec = { apiVersion: 'client.authentication.k8s.io/v1beta1', command: 'touch', args: [marker] };
  const config = {
    'current-context': 'test',
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
    clusters: [{ name: 'test', cluster: { server: 'https://127.0.0.1:1' } }],
    users: [{ name: 'test', user: { exec } }],
  };
  writeFileSync(path.join(home, 'config'), JSON.stringify(config));
  writeFileSync(kuberc, `${header}credentialPluginPolicy: DenyAll`);
  expect((await kubectl('get pods')).err).toContain('the kuberc file does not allow the plugin "touch"');
  expect(existsSync(marker)).toBe(false);

  writeFileSync(kuberc, `${header}credentialPluginPolicy: Allowlist\ncredentialPluginAllowlist: [{command: touch}]`);
  await kubectl('get pods');
  expect(existsSync(marker)).toBe(true);
});

test('an allowed name does not allow a file of that name elsewhere', () => {
  const preferences = { credentialPluginPolicy: 'Allowlist', credentialPluginAllowlist: [{ name: 'login' }] };
  expect(allowsCredentialPlugin(preferences, 'login')).toBe(true);
  expect(allowsCredentialPlugin(preferences, path.join(home, 'login'))).toBe(false);
});
