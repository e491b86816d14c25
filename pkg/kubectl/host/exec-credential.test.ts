import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { Fields } from '../kubeconfig/kubeconfig.ts';
import { withExecCredential } from './exec-credential.ts';
import { KubeconfigFiles } from './kubeconfig-files.ts';

const apiVersion = 'client.authentication.k8s.io/v1';
const directoryPath = temporaryDirectory('exec-credential-');

/** Returns a credential plugin that records its input and prints this status. */
function program(status: object, version = apiVersion): string {
  const file = path.join(directoryPath, 'program');
  const reply = JSON.stringify({ apiVersion: version, kind: 'ExecCredential', status });
  writeFileSync(file, `#!/bin/sh\necho "$1 $REGION $KUBERNETES_EXEC_INFO" > ${directoryPath}/asked\necho '${reply}'\n`);
  chmodSync(file, 0o755);
  return file;
}

const cluster = { server: 'https://shop', 'certificate-authority-data': 'YQ==', 'certificate-authority': '/a' };
const user = (command: string, more: Fields = {}): Fields => ({
  exec: {
    apiVersion,
    command,
    args: ['get-token'],
    env: [{ name: 'REGION', value: 'north' }],
    interactiveMode: 'Never',
    ...more,
  },
});

test('gets a token from the plugin, and passes cluster information if it is requested', () => {
  const command = program({ token: 't-1' });
  expect(withExecCredential(user(command, { provideClusterInfo: true }), cluster)).toEqual({ token: 't-1' });
  const [word, region, ...requested] = readFileSync(path.join(directoryPath, 'asked'), 'utf8').trim().split(' ');
  expect([word, region, JSON.parse(requested.join(' '))]).toEqual([
    'get-token',
    'north',
    {
      kind: 'ExecCredential',
      apiVersion,
      spec: { interactive: false, cluster: { server: 'https://shop', 'certificate-authority-data': 'YQ==' } },
    },
  ]);
});

test('gets a certificate and key, and skips the plugin if the user has a token', () => {
  const command = program({ clientCertificateData: 'c', clientKeyData: 'k' });
  expect(withExecCredential(user(command), cluster)).toEqual({
    'client-certificate-data': 'Yw==',
    'client-key-data': 'aw==',
  });
  expect(withExecCredential({ ...user('/nowhere'), token: 'own' }, cluster)).toEqual({ token: 'own' });
});

test('resolves a plugin path relative to the kubeconfig', () => {
  const file = path.join(directoryPath, 'kubeconfig');
  const users = ['./program', 'program'].map((command) => ({ name: command, user: user(command) }));
  writeFileSync(file, JSON.stringify({ users }));
  const found = [...new KubeconfigFiles(file).read().users.values()].map(({ exec }) => exec);
  expect(found).toMatchObject([{ command: path.join(directoryPath, 'program') }, { command: 'program' }]);
});

test.each([
  [() => user('/nowhere', { installHint: 'Install it.' }), 'exec: executable /nowhere not found\n\nInstall it.'],
  [() => user('false'), 'exec: executable false failed with exit code 1'],
  [() => user('true'), 'decoding stdout: it is not a JSON object'],
  [() => user(program({})), "exec plugin didn't return a token or cert/key pair"],
  [() => user(program({ clientKeyData: 'k' })), 'exec plugin returned only certificate or key, not both'],
  [
    () => user(program({ token: 't' }, 'v9')),
    `configured to use API version ${apiVersion}, plugin returned version v9`,
  ],
  [() => user('true', { apiVersion: 'v9' }), 'exec plugin: invalid apiVersion "v9"'],
  [() => user('true', { interactiveMode: 'Sometimes' }), 'unknown interactiveMode: "Sometimes"'],
])('%#: reports the error', (make, reason) => {
  expect(() => withExecCredential(make(), cluster)).toThrow(reason);
});
