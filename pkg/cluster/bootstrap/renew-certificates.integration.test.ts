import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { ClusterNode } from '../node.ts';
import { endingSoon, renewIfExpiring } from './renew-certificates.ts';

test('a certificate that ends soon is found beside one of a longer life; authorities are not renewed', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'renew-'));
  mkdirSync(path.join(folder, 'etcd'));
  for (const [name, days] of [
    ['apiserver', 900],
    ['etcd/server', 20],
    ['etcd/ca', 20],
  ] as const) {
    const subject = ['-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=x', '-keyout', '/dev/null'];
    const made = ['req', '-x509', ...subject, '-days', String(days), '-out', path.join(folder, `${name}.crt`)];
    execFileSync('openssl', made, { stdio: 'ignore' });
  }
  const found = execFileSync('sh', ['-c', endingSoon(folder, 30 * 86_400)]).toString();
  expect(found).toBe(`${folder}/etcd/server.crt\n`);
  // Where files are read from here, a machine is asked only when something ends.
  const renewals: string[] = [];
  const nodeWith = (files: readonly string[]): ClusterNode =>
    ({
      name: 'm-k8s',
      listFiles: () => Promise.resolve(files),
      readFile: (file: string) =>
        Promise.resolve(readFileSync(path.join(folder, path.relative('/etc/kubernetes/pki', file)), 'utf8')),
      exec: () => {
        renewals.push(files.join());
        return Promise.resolve({ code: 0, stdout: '', stderr: '' });
      },
    }) as unknown as ClusterNode;
  await renewIfExpiring(nodeWith(['apiserver.crt', 'etcd/ca.crt', 'etcd/ca.key']));
  await renewIfExpiring(nodeWith(['apiserver.crt', 'etcd/server.crt']));
  expect(renewals).toEqual(['apiserver.crt,etcd/server.crt']);
  rmSync(folder, { recursive: true });
});
