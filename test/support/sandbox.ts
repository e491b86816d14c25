// Lets shell scripts and tests in other namespaces use the sandbox of the namespaces driver. ROOT is STATE/sandbox.
//
//   node test/support/sandbox.ts start ROOT | stop ROOT | sweep
//   node test/support/sandbox.ts boot-node ROOT NAME IP [COMMAND...] | outbound-access ROOT PID | pause ROOT
//   node test/support/sandbox.ts resolver ROOT PID
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { allRanges, rangesOf } from '../../pkg/cluster/model/config/address-ranges.ts';
import { bootSandbox, cleanUpSandbox, killSandbox } from '../../pkg/cluster/drivers/namespaces/boot.ts';
import { sweepCgroups } from '../../pkg/cluster/host/cgroups.ts';
import { whilePaused } from '../../pkg/cluster/saved/pause-sandbox.ts';
import { NamespaceNode } from '../../pkg/cluster/drivers/namespaces/namespace-node.ts';
import { startOutboundAccess } from '../../pkg/cluster/drivers/namespaces/outbound-access.ts';
import { openNodeResolver } from '../../pkg/cluster/network/uplink/node-resolver.ts';
import { socketsFromHost } from '../../pkg/cluster/network/uplink/sandbox-sockets.ts';
import { handOverPorts } from '../../pkg/cluster/network/forwarding/forward-listen.ts';
import { packageDirectory } from '../../pkg/cluster/host/package-directory.ts';
import { sandboxPathsOf } from '../../pkg/cluster/host/sandbox-process.ts';
import { installScripts } from '../../pkg/cluster/drivers/namespaces/node-programs.ts';
import { sandboxFiles } from '../../pkg/cluster/model/state/layout.ts';

const [verb = '', directory = '', name = '', ip = '', ...serviceCommand] = process.argv.slice(2);
const root = path.resolve(directory);
const paths = { ...sandboxPathsOf(path.dirname(root)), root };

const commands: Readonly<Record<string, () => Promise<void>>> = {
  async start() {
    // Tests run the checkout's files in the sandbox and on its nodes.
    const checkout = packageDirectory();
    await sandboxFiles.mounts.write(root, [{ hostPath: checkout, nodePath: checkout, readOnly: true }]);
    await installScripts(paths, path.join(checkout, 'deploy'));
    await bootSandbox(paths, { gateway: '192.168.1.1', ranges: rangesOf({}) }, 'test-sandbox');
  },
  stop: () => killSandbox(root).then(() => cleanUpSandbox(root)),
  sweep: () => sweepCgroups(),
  /** COMMAND runs as the node's only service, "single-node". */
  'boot-node'() {
    const services = serviceCommand.length === 0 ? [] : [{ name: 'single-node', command: serviceCommand } as const];
    return new NamespaceNode({ name, ip, role: 'worker' }, paths, () => Promise.resolve(services)).powerOn();
  },
  'outbound-access': () =>
    startOutboundAccess(root, Number(name), {
      gateway: '192.168.1.1',
      clusterRanges: allRanges(rangesOf({})),
      loopbackPorts: [],
    }),
  async resolver() {
    await openNodeResolver(socketsFromHost(root, Number(name)), () => Promise.resolve(undefined));
    process.stdout.write('serving\n');
  },
  /** `resolver` runs this script as `coxswain internal listen`. */
  internal: () => handOverPorts(process.argv.slice(4)),
  /** Pauses the sandbox until standard input closes. */
  pause: () =>
    whilePaused(paths, async () => {
      process.stdout.write('paused\n');
      await text(process.stdin);
    }),
};

const command = commands[verb];
if (command === undefined) throw new Error(`unknown command "${verb}"; use ${Object.keys(commands).join(', ')}`);
void command();
