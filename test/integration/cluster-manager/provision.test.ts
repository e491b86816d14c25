import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';

const scripts = path.resolve(__dirname, '../../../vagrant');
let root: string;
const at = (file: string): string => path.join(root, file);

beforeEach(() => {
  root = temporaryDirectory('provision-');
  for (const directory of ['bin', 'home/vagrant', 'root', 'etc/kubernetes/tmp'])
    mkdirSync(at(directory), { recursive: true });
  writeFileSync(
    at('bin/kubeadm'),
    `#!/bin/sh\necho "$1" >> ${root}/ran\necho new > ${root}/etc/kubernetes/admin.conf\n`,
    {
      mode: 0o755,
    },
  );
  // A fake kubectl that succeeds if its kubeconfig is valid.
  writeFileSync(at('bin/kubectl'), '#!/bin/sh\ngrep -q works "${1#--kubeconfig=}"\n', { mode: 0o755 });
});

/** Runs a provisioning script with a directory as the VM's root. Returns how often kubeadm has run so far. */
function provision(script: string): number {
  const text = readFileSync(path.join(scripts, script), 'utf8').replace(/(?<![\w/])\/(etc|home)\//g, `${root}/$1/`);
  const env = { PATH: `${at('bin')}:${process.env['PATH'] ?? ''}`, HOME: at('root') };
  execFileSync('bash', ['-c', text, script, '192.168.1'], { env });
  return existsSync(at('ran')) ? readFileSync(at('ran'), 'utf8').trim().split('\n').length : 0;
}

test('a complete control plane is left alone, and an interrupted one is finished', () => {
  expect([provision('master_node.sh'), provision('master_node.sh')]).toEqual([1, 1]);
  writeFileSync(at('etc/kubernetes/tmp/kubeadm-progress.json'), '{}');
  expect(provision('master_node.sh')).toBe(2);
  writeFileSync(at('etc/kubernetes/kubelet.conf'), '');
  writeFileSync(at('etc/kubernetes/join-command'), 'kubeadm join 192.168.1.10:6443 --token abcdef.0123456789abcdef\n');
  expect(provision('work_nodes.sh')).toBe(3);
  expect(existsSync(at('etc/kubernetes/join-command'))).toBe(false);
});

test.each([
  ['is deleted', '123456.1234567890123456', 'token list\ntoken delete 123456\n'],
  ["is not confused with the user's", '123456.0123456789abcdef', 'token list\n'],
])('the fixed token of an earlier release %s, and is not looked for again', (_, token, commands) => {
  writeFileSync(at('etc/kubernetes/admin.conf'), '');
  writeFileSync(
    at('bin/kubeadm'),
    `#!/bin/sh\necho "$1 $2\${3:+ $3}" | sed 's/ --.*//' >> ${root}/ran\necho '${token} <forever>'\n`,
  );
  provision('revoke_token.sh');
  provision('revoke_token.sh');
  expect(readFileSync(at('ran'), 'utf8')).toBe(commands);
});

test("a working kubeconfig keeps the user's changes", () => {
  provision('master_node.sh');
  writeFileSync(at('home/vagrant/.kube/config'), 'works, with a namespace');
  writeFileSync(at('root/.kube/config'), 'of a cluster that is gone');
  provision('master_node.sh');
  const texts = ['home/vagrant', 'root'].map((home) => readFileSync(at(`${home}/.kube/config`), 'utf8'));
  expect(texts).toEqual(['works, with a namespace', 'new\n']);
});
