import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import path from 'node:path';
import { installed, namespacesDriver, rootUser, testWith } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { rangesOf } from '../../../pkg/cluster/model/config/address-ranges.ts';
import { bootSandbox } from '../../../pkg/cluster/drivers/namespaces/boot.ts';
import { NamespaceDriver } from '../../../pkg/cluster/drivers/namespaces/namespace-driver.ts';
import { enter, NamespaceNode } from '../../../pkg/cluster/drivers/namespaces/namespace-node.ts';
import { sandboxPid, sandboxPathsOf } from '../../../pkg/cluster/host/sandbox-process.ts';
import { completeSpec } from '../../../pkg/cluster/model/settings/resolve.ts';
import { installScripts } from '../../../pkg/cluster/drivers/namespaces/node-programs.ts';

const deployDirectory = path.resolve(__dirname, '../../../deploy');

testWith(rootUser, namespacesDriver, installed('tini-static'))(
  "a disconnected node's link stays down until it is reconnected",
  async () => {
    const stateDirectory = temporaryDirectory('lab-link-');
    const root = path.join(stateDirectory, 'sandbox');
    mkdirSync(path.join(root, 'nodes/m-k8s'), { recursive: true });
    const paths = sandboxPathsOf(stateDirectory);
    const node = new NamespaceNode({ name: 'm-k8s', ip: '192.168.1.10', role: 'control-plane' }, paths, () =>
      Promise.resolve([]),
    );
    try {
      await expect(node.setLink(false)).rejects.toThrow('the cluster is not running');
      await installScripts(paths, deployDirectory);
      await bootSandbox(paths, { gateway: '192.168.1.1', ranges: rangesOf({}) });
      const inSandbox = (command: string): string => {
        const { stdout, stderr } = spawnSync(
          'nsenter',
          enter(paths.scripts, [sandboxPid(root) ?? 0], ['sh', '-c', command]),
        );
        expect(stderr.toString()).toBe('');
        return stdout.toString();
      };
      // A veth pair stands in for the node.
      inSandbox('ip link add v-m-k8s up type veth peer name other');
      const isUp = (): boolean => /<[^>]*\bUP\b/.test(inSandbox('ip link show v-m-k8s'));
      expect(isUp()).toBe(true);
      await node.setLink(false);
      expect(isUp()).toBe(false);
      await node.setLink(true);
      expect(isUp()).toBe(true);
    } finally {
      await new NamespaceDriver({ stateDirectory, deployDirectory, bundle: '', spec: completeSpec({}) }).down({
        purge: false,
      });
    }
  },
  30_000,
);
