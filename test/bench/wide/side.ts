/**
 * Measures one side, and prints its rows. It runs as the side's user, in a network namespace of its own. The argument
 * is a SideRequest as JSON.
 */
import { mkdtempSync } from 'node:fs';
import path from 'node:path';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { print } from '../startup/report.ts';
import { upstreamProgram } from '../startup/upstream/programs.ts';
import { UpstreamCluster } from '../startup/upstream/upstream-cluster.ts';
import type { SideRequest } from './contracts.ts';
import { CoxswainCommand } from './coxswain-command.ts';
import { run } from './programs.ts';
import { Recorder } from './recorder.ts';
import { Rig } from './rig.ts';
import { measureCommands, measureImages } from './rows/commands.ts';
import { measureEnvtest, measureFixtures } from './rows/fixtures.ts';
import * as network from './rows/network.ts';
import * as objects from './rows/objects.ts';
import { measurePods } from './rows/pods.ts';
import { measureCopies, measureLogs } from './rows/streams.ts';
import { measureVolume } from './rows/volume.ts';

/** Groups of rows by their names, in the order in which they run on one cluster. */
type Groups = Readonly<Record<string, (rig: Rig) => Promise<void>>>;

interface PlannedCluster {
  /** The row that times its creation. */
  readonly rowId?: string;
  readonly flags?: readonly string[];
  readonly groups: Groups;
  readonly needsServer?: boolean;
}

/** These run on upstream's components too. The CRDs come last, because they slow down everything else. */
const sharedGroups: Groups = {
  pods: measurePods,
  copy: measureCopies,
  logs: measureLogs,
  kubectl: objects.measureKubectl,
  forward: network.measureForwarding,
  dns: network.measureDns,
  services: network.measureServices,
  webhooks: objects.measureWebhooks,
  objects: objects.measureObjects,
  helm: objects.measureHelm,
  crds: objects.measureCrds,
};

function selectedGroups(recorder: Recorder, groups: Groups): Groups {
  return Object.fromEntries(Object.entries(groups).filter(([name]) => recorder.selectsAnyOf(`${name}/`)));
}

async function runGroups(rig: Rig, groups: Groups, needsServer: boolean): Promise<void> {
  try {
    await rig.startClient();
    if (needsServer) await rig.startServer();
    for (const [name, measure] of Object.entries(groups)) {
      await rig.recorder.guarded(`${name}/`, 'a step of this group', () => measure(rig));
    }
  } finally {
    rig.client.close();
  }
}

async function measureUpstream(recorder: Recorder): Promise<void> {
  if (recorder.selectsAnyOf('fixtures/envtest')) await measureEnvtest(recorder, path.dirname(upstreamProgram('etcd')));
  const groups = selectedGroups(recorder, sharedGroups);
  if (Object.keys(groups).length === 0 && !recorder.selectsAnyOf('create/default')) return;
  const cluster = await UpstreamCluster.prepare(0);
  try {
    await recorder.step('create/default', 'a new cluster', async () => (await cluster.create()).close());
    process.env['KUBECONFIG'] = cluster.kubeconfig;
    await runGroups(new Rig(recorder, cluster.kubeconfig), groups, true);
  } finally {
    await cluster.close();
  }
}

async function measureCoxswain(recorder: Recorder, coxswain: CoxswainCommand): Promise<void> {
  const kubeconfig = path.resolve('kubeconfig');
  process.env['KUBECONFIG'] = kubeconfig;
  const create = (...flags: readonly string[]): Promise<string> =>
    coxswain.run(...coxswain.creation('bench', ...flags));
  const outboundFlags = ['--quick', '--offline=false', `--host-loopback-port=${network.hostServerPort}`];
  const clusters: readonly PlannedCluster[] = [
    {
      rowId: 'create/default',
      groups: { ...sharedGroups, policies: network.measurePolicies, ports: network.measurePublishedPorts },
      needsServer: true,
    },
    { groups: { commands: (rig) => measureCommands(rig, coxswain), images: (rig) => measureImages(rig, coxswain) } },
    { groups: { volume: (rig) => measureVolume(rig, coxswain) } },
    { rowId: 'create/quick', flags: outboundFlags, groups: { outbound: network.measureOutbound } },
  ];
  // A user's first cluster also prepares what later ones share.
  await create('--quick');
  await coxswain.deleteAll();
  if (recorder.selectsAnyOf('fixtures/')) await measureFixtures(recorder, coxswain);
  for (const { rowId, flags = [], groups, needsServer = false } of clusters) {
    const selected = selectedGroups(recorder, groups);
    const isTimed = rowId !== undefined && recorder.selectsAnyOf(rowId);
    if (Object.keys(selected).length === 0 && !isTimed) continue;
    await recorder.guarded(rowId ?? 'create/', 'a new cluster and its first pods', async () => {
      await (isTimed ? recorder.step(rowId, 'a new cluster', () => create(...flags)) : create(...flags));
      // A cluster that is not offline uses a built-in image only after it was loaded.
      if (flags === outboundFlags) await coxswain.run('image', 'tag', '--name=bench', 'busybox', 'busybox');
      await runGroups(new Rig(recorder, kubeconfig, coxswain), selected, needsServer);
    });
    await coxswain.deleteAll();
  }
}

async function main(): Promise<void> {
  const request = JSON.parse(process.argv[2] ?? '') as SideRequest;
  const interruption = new AbortController();
  process.on('SIGINT', () => interruption.abort(new Error('interrupted')));
  const recorder = new Recorder(request, (row) => print(JSON.stringify(row)), interruption.signal);
  const coxswain =
    request.checkout === undefined ? undefined : new CoxswainCommand(path.resolve(request.checkout), request.driver);

  // /tmp is often another file system than the cache, which would then be copied instead of linked.
  const directory = mkdtempSync('/var/tmp/bench-wide-');
  process.chdir(directory);
  Object.assign(process.env, { HOME: directory, XDG_STATE_HOME: path.join(directory, 'state') });
  // Each Node.js process would parse those certificates when it starts, and no side needs them.
  delete process.env['NODE_EXTRA_CA_CERTS'];
  try {
    await (coxswain === undefined ? measureUpstream(recorder) : measureCoxswain(recorder, coxswain));
  } finally {
    await coxswain?.deleteAll();
    await run(['rm', '-rf', '--one-file-system', directory]);
  }
}

main().catch((err: unknown) => {
  process.stderr.write(`${errorMessage(err)}\n`);
  process.exit(1);
});
