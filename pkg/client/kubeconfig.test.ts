import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { errorMessage } from '../base/errors.ts';
import { loadKubeconfig } from './kubeconfig.ts';

const text = `apiVersion: v1
kind: Config
current-context: one
contexts: [{name: one, context: {cluster: here, user: me}}]
clusters: [{name: here, cluster: {server: "https://127.0.0.1:6443"}}]
users: [{name: me, user: {token: secret}}]
`;

function saved(bytes: Buffer): string {
  const file = path.join(mkdtempSync(path.join(tmpdir(), 'kubeconfig-')), 'config');
  writeFileSync(file, bytes);
  return file;
}

test.each([
  [
    'as PowerShell writes it, in UTF-16',
    Buffer.concat([Buffer.from([0xff, 0xfe]), Buffer.from(text.replaceAll('\n', '\r\n'), 'utf16le')]),
  ],
  ['with a byte-order mark', Buffer.concat([Buffer.from([0xef, 0xbb, 0xbf]), Buffer.from(text)])],
])('reads a kubeconfig %s', (_, bytes) => {
  expect(loadKubeconfig(saved(bytes)).server).toBe('https://127.0.0.1:6443');
});

test('reports why a file cannot be read', () => {
  let reported = '';
  try {
    loadKubeconfig(saved(Buffer.from('name: Z\u00fcrich', 'latin1')));
  } catch (err) {
    reported = errorMessage(err);
  }
  expect(reported).toContain('save it with the encoding UTF-8');
});
