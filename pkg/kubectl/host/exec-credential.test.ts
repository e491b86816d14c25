import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Fields } from '../kubeconfig/kubeconfig.ts';
import { withExecCredential } from './exec-credential.ts';
import { KubeconfigFiles } from './kubeconfig-files.ts';

const apiVersion = 'client.authentication.k8s.io/v1';
const folder = mkdtempSync(path.join(tmpdir(), 'exec-credential-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** A program that notes what it is asked, and prints this. */
function program(status: object, version = apiVersion): string {
  const file = path.join(folder, 'program');
  const answer = JSON.stringify({ apiVersion: version, kind: 'ExecCredential', status });
  writeFileSync(file, `#!/bin/sh\necho "$1 $REGION $KUBERNETES_EXEC_INFO" > ${folder}/asked\necho '${answer}'\n`);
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

test('a token comes from the program, which is told of the cluster if it asks for that', () => {
  const command = program({ token: 't-1' });
  expect(withExecCredential(user(command, { provideClusterInfo: true }), cluster)).toEqual({ token: 't-1' });
  const [word, region, ...asked] = readFileSync(path.join(folder, 'asked'), 'utf8').trim().split(' ');
  expect([word, region, JSON.parse(asked.join(' '))]).toEqual([
    'get-token',
    'north',
    {
      kind: 'ExecCredential',
      apiVersion,
      spec: { interactive: false, cluster: { server: 'https://shop', 'certificate-authority-data': 'YQ==' } },
    },
  ]);
});

test('a certificate with its key, too; none is asked for where there is a token', () => {
  const command = program({ clientCertificateData: 'c', clientKeyData: 'k' });
  expect(withExecCredential(user(command), cluster)).toEqual({
    'client-certificate-data': 'Yw==',
    'client-key-data': 'aw==',
  });
  expect(withExecCredential({ ...user('/nowhere'), token: 'own' }, cluster)).toEqual({ token: 'own' });
});

test('a program beside the kubeconfig is found from anywhere', () => {
  const file = path.join(folder, 'kubeconfig');
  const users = ['./program', 'program'].map((command) => ({ name: command, user: user(command) }));
  writeFileSync(file, JSON.stringify({ users }));
  const found = [...new KubeconfigFiles(file).read().users.values()].map(({ exec }) => exec);
  expect(found).toMatchObject([{ command: path.join(folder, 'program') }, { command: 'program' }]);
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
])('%#: what is wrong is said', (make, reason) => {
  expect(() => withExecCredential(make(), cluster)).toThrow(reason);
});
