import { chmodSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import { installed, rootUser, testWith, userNamespaces } from '../../../pkg/base/testing/host-features.ts';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';

const testAsRoot = testWith(rootUser, userNamespaces, ...['ip', 'newuidmap'].map(installed));

let home = '';
beforeEach(() => {
  home = mkdtempSync('/var/tmp/coxswain-host-');
  chmodSync(home, 0o755);
});
afterEach(() => rmSync(home, { recursive: true }));

testAsRoot.each([
  ['subordinate IDs', 'subordinate-ids', 700_999],
  ['subordinate IDs, although /tmp has noexec', 'subordinate-ids noexec-tmp', 700_999],
  ['the user that lack all permissions', '', 4321],
])("without a root filesystem and the host's unshare, prune removes directories of %s", async (_, traits, owner) => {
  const cache = path.join(home, 'cache/coxswain');
  const layer = path.join(cache, 'builds/0123456789ab-1/layer');
  const deepDirectory = path.join(layer, `${'d'.repeat(200)}/`.repeat(8));
  await mustRun('mkdir', ['-p', deepDirectory, `${layer}/other`]);
  await mustRun('touch', [`${deepDirectory}/file`, `${layer}/other/file`]);
  await mustRun('chown', ['-R', '4321:4321', home]);
  await mustRun('chown', ['-R', `${owner}:${owner}`, layer]);
  await mustRun('chmod', ['-R', '0', layer]);

  await mustRun(path.join(__dirname, '../../platforms/hosts/simulate.sh'), [
    home,
    `user apparmor ${traits}`,
    'coxswain',
    'prune',
    '--all',
  ]);
  expect(existsSync(cache)).toBe(false);
});
