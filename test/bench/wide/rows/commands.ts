/** The commands of the CLI, on a cluster with one node. */
import { rm } from 'node:fs/promises';
import { appName, SampleApp } from '../../images/sample-app.ts';
import type { CoxswainCommand } from '../coxswain-command.ts';
import { loadProgram, repeat, run, upstreamKubectl, type Command } from '../programs.ts';
import type { Peer } from '../recorder.ts';
import type { Rig } from '../rig.ts';

const repetitions = 3;

export async function measureCommands(rig: Rig, coxswain: CoxswainCommand): Promise<void> {
  const { recorder } = rig;
  const repeated = (command: Command) => (): Promise<void> => repeat(repetitions, () => run(command));
  const measure = (words: readonly string[], kubectlArgs?: readonly string[]): Promise<void> => {
    const peer = kubectlArgs && { name: 'kubectl', work: repeated([...upstreamKubectl, ...kubectlArgs]) };
    const title = `coxswain ${words.join(' ')}, ${repetitions} times`;
    return recorder.row(`commands/${words[0]}`, title, repeated(coxswain.command(...words)), peer);
  };
  await measure(['version'], ['version', '--client']);
  await measure(['list']);
  await measure(['kubeconfig']);
  await measure(['status'], ['get', 'nodes,pods,services', '--all-namespaces']);
  await measure(['shell', '--', 'true'], ['exec', 'client', '--', 'true']);
  await measure(['diagnose']);
  await measure(['doctor']);
  await rig.kubectl('expose', 'pod/client', '--type=NodePort', '--port=80');
  await measure(['url', 'client'], ['get', 'service/client']);

  const megabytes = recorder.sized(200);
  const zeros = ['dd', 'if=/dev/zero', 'bs=1M', `count=${megabytes}`];
  const discard = { outputFile: '/dev/null' };
  await recorder.row(
    'commands/shell-output',
    `coxswain shell with ${megabytes} MB of output`,
    () => run(coxswain.command('shell', '--', ...zeros), discard),
    { name: 'kubectl', work: () => run(rig.inClientPod(...zeros), discard) },
  );
  await recorder.row('commands/logs', 'coxswain logs', () => coxswain.run('logs', 'bench', 'exported-logs'));
  await recorder.row('commands/repair', 'coxswain start of a running cluster', () => coxswain.run('start'));
  await recorder.row('commands/disconnect', 'coxswain disconnect, and connect', async () => {
    await coxswain.run('disconnect', 'm-k8s');
    await coxswain.run('connect', 'm-k8s');
  });
  await recorder.row('commands/upgrade', 'coxswain upgrade to the same build', () => coxswain.run('upgrade'));
}

export async function measureImages({ recorder }: Rig, coxswain: CoxswainCommand): Promise<void> {
  const megabytes = recorder.sized(100);
  const newBuild = async (app: SampleApp): Promise<SampleApp> => {
    await app.rebuild();
    await app.writeArchive('oci');
    return app;
  };
  // No container runs the image, so any program will do.
  const app = await newBuild(await SampleApp.create('own-image', megabytes, loadProgram));
  const peerApp = await newBuild(await SampleApp.create('peer-image', megabytes, loadProgram));
  // kind imports the whole archive on each node. A namespace of its own keeps that apart from the cluster's images.
  const ctrImport = coxswain.command('shell', '--', 'ctr', '--namespace=peer', 'images', 'import', '--digests', '-');
  const peer: Peer = { name: 'ctr import', work: () => run(ctrImport, { inputFile: peerApp.archive }) };
  const load = (): Promise<string> => coxswain.run('load', app.archive);

  await recorder.step('images/load', `coxswain load of ${megabytes} MB in 8000 files`, load, peer);
  await newBuild(app);
  await newBuild(peerApp);
  await recorder.row('images/reload', 'coxswain load after a change of 1 MB', load, peer);
  await recorder.row('images/list', 'coxswain image list', () => coxswain.run('image', 'list'));
  await recorder.row('images/tag', 'coxswain image tag', () => coxswain.run('image', 'tag', appName, 'app:other'));
  await recorder.row('images/remove', 'coxswain image remove', () => coxswain.run('image', 'remove', appName));
  await recorder.step('images/prune', 'coxswain image prune', () => coxswain.run('image', 'prune'));
  for (const directory of ['own-image', 'peer-image']) await rm(directory, { recursive: true });
}
