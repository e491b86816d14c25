import path from 'node:path';
import { OptionError, parseOptions, type Options } from '../../pkg/base/options.ts';
import { shellWord } from '../../pkg/base/program-shell.ts';
import { bringUp, buildImages, type BringUpOptions } from '../../pkg/machine/bring-up.ts';
import { runDemo } from '../../pkg/machine/demo.ts';
import { buildNodeArchive } from '../../pkg/machine/docker/node-image.ts';
import { LabDriver } from '../../pkg/machine/lab/lab-driver.ts';
import { MachineError, type Machine, type MachineDriver } from '../../pkg/machine/machine.ts';
import { notices, printStatus } from '../../pkg/machine/print-status.ts';
import { bringUpQuick, isQuick, keepState } from '../../pkg/machine/quick/quick-cluster.ts';
import { removeWorkers } from '../../pkg/machine/remove-workers.ts';
import { isControlPlane } from '../../pkg/machine/topology.ts';
import { isOtherRelease, upgradeCluster } from '../../pkg/machine/upgrade.ts';
import { clusterOf } from './cluster-of-flags.ts';
import { clusterFlags } from './flags.ts';
import { innerFlags } from './inner-flags.ts';
import { innerCommands, otherImages } from './inner-processes.ts';
import { forkCluster, openFile, resetCluster, saveToFile } from './saved.ts';

const write = (text: string): void => {
  process.stdout.write(text);
};

const context = (options: Options): BringUpOptions => clusterOf(options, write);

const imageHint = `images that are there: nginx, busybox; others:\n${otherImages}. "make status" shows where services answer\n`;

/** For another command of the same installation. */
function placeFlags({ stateDirectory, deployDirectory, bundle }: BringUpOptions): readonly string[] {
  return [`--state-dir=${stateDirectory}`, `--deploy-dir=${deployDirectory}`, `--bundle=${bundle}`];
}

function uplinkFlag(options: Options): readonly string[] {
  return options.bool('uplink') ? ['--uplink'] : [];
}

/** Workers that are no longer asked for leave a cluster that runs. */
async function removeSurplus({ driver, progress }: BringUpOptions, machines: readonly Machine[]): Promise<void> {
  const [control] = machines.filter(isControlPlane);
  if (!(driver instanceof LabDriver) || control === undefined) return;
  const workers = driver.surplus;
  const left = machines.length - machines.filter(isControlPlane).length - workers.length;
  await removeWorkers({ control, workers, left, remove: (machine) => driver.remove(machine), progress });
}

/** What a person does next, and so the last line. */
function tellPage({ driver, stateDirectory }: BringUpOptions): void {
  const kubeconfig = shellWord(path.join(stateDirectory, 'kubeconfig'));
  const { pageAddress = `run "make page", or: coxswain page --kubeconfig=${kubeconfig}` } = driver;
  write(`the cluster in a browser: ${pageAddress}\n`);
}

async function bringUpByKubeadm(cluster: BringUpOptions): Promise<readonly Machine[]> {
  const wasUp = (await cluster.driver.machines()).some(({ isUp }) => isUp);
  const machines = await bringUp(cluster);
  if (wasUp && cluster.driver.name === 'lab' && (await isOtherRelease(machines)))
    write('the cluster runs another release than this one: "make upgrade" upgrades it, "make down up" starts afresh\n');
  return machines;
}

async function start(options: Options): Promise<BringUpOptions> {
  const cluster = context(options);
  const file = options.optional('from');
  if (file !== undefined) await openFile(cluster, file, write);
  const machines = isQuick(cluster) ? await bringUpQuick(cluster) : await bringUpByKubeadm(cluster);
  await removeSurplus(cluster, machines);
  write(notices(machines));
  const kubeconfig = path.join(cluster.stateDirectory, 'kubeconfig');
  const word = /^[\w./-]+$/.test(kubeconfig) ? kubeconfig : shellWord(kubeconfig);
  write(`up in ${cluster.progress.totalSeconds.toFixed(1)} s; try: export KUBECONFIG=${word}; kubectl get pods -A\n`);
  if (cluster.driver.name === 'lab' && !options.bool('uplink')) write(imageHint);
  return cluster;
}

async function up(options: Options): Promise<void> {
  tellPage(await start(options));
}

async function demo(options: Options): Promise<void> {
  const cluster = await start(options);
  await runDemo({ ...context(options), write });
  tellPage(cluster);
}

async function upgrade(options: Options): Promise<void> {
  const cluster = context(options);
  if (isQuick(cluster))
    throw new MachineError(
      'command-failed',
      'a quick cluster is one process, which cannot be replaced while it runs',
      'run "make stop up": it goes on with this release, and its pods start again',
    );
  await upgradeCluster(cluster);
  write(`upgraded in ${cluster.progress.totalSeconds.toFixed(1)} s\n`);
}

async function stop(options: Options): Promise<void> {
  const cluster = context(options);
  const { driver, progress } = cluster;
  if (isQuick(cluster) && (await driver.machines()).length > 0)
    await progress.phase('state written', () => keepState(cluster));
  await progress.phase('machines off', () => driver.halt());
  write('"make up" boots them again, with all that they hold\n');
}

async function down(options: Options): Promise<void> {
  const { driver, progress } = context(options);
  await progress.phase('down', () => driver.down({ purge: options.bool('purge') }));
}

async function status(options: Options): Promise<void> {
  const { driver, stateDirectory } = context(options);
  if (!(await printStatus(driver, stateDirectory, write))) process.exitCode = 1;
}

async function machineNamed(name: string, driver: MachineDriver): Promise<Machine> {
  const machine = (await driver.machines()).find((candidate) => candidate.name === name);
  if (machine !== undefined) return machine;
  throw new MachineError(
    'not-up',
    `no machine ${name} is up`,
    'run "make up"; the machines are m-k8s, w1-k8s and w2-k8s',
  );
}

/** Takes a machine's network cable out, or puts it back. */
async function setLink(options: Options, isUp: boolean): Promise<void> {
  const [command = '', name] = options.args;
  if (name === undefined) throw new OptionError(`${command}: say which machine, such as "${command} m-k8s"`);
  const { driver } = context(options);
  const machine = await machineNamed(name, driver);
  if (machine.setLink === undefined)
    throw new OptionError(`${command}: machines of the driver ${driver.name} cannot be cut off; use the driver lab`);
  await machine.setLink(isUp);
  write(isUp ? `${name} is connected again\n` : `${name} is cut off; "make connect NODE=${name}" connects it again\n`);
}

async function shell(options: Options): Promise<void> {
  const { driver } = context(options);
  const [, name = 'm-k8s', ...command] = options.args;
  const machine = await machineNamed(name, driver);
  const result = await machine.exec(command.length === 0 ? ['true'] : command);
  write(result.stdout);
  process.stderr.write(result.stderr);
  process.exitCode = result.code;
}

/** Makes an archive of the image that machines of the driver docker start from. */
async function nodeArchive(options: Options): Promise<void> {
  const parts = context(options);
  const layout = await buildImages(parts);
  const file = await parts.progress.phase('image of a node', (detail) =>
    buildNodeArchive(
      { ...parts, cacheDirectory: path.join(parts.stateDirectory, 'cache'), layout: () => Promise.resolve(layout) },
      detail,
    ),
  );
  write(`for "docker load": ${file}\n`);
}

interface ClusterCommand {
  /** Absent for processes that a cluster starts itself. */
  readonly prose?: string;
  readonly run: (options: Options) => Promise<void>;
}

const commands: Readonly<Record<string, ClusterCommand>> = {
  up: { prose: 'starts the cluster, or brings back what of it has ended', run: up },
  upgrade: { prose: 'brings a running cluster to this release, while its pods run on', run: upgrade },
  demo: { prose: 'up, then an nginx Deployment, and its page through the Service', run: demo },
  save: {
    prose: 'writes the running cluster to a file, with all that it holds, for "up --from FILE": save FILE',
    run: (options) => saveToFile(context(options), options.args[1], write),
  },
  reset: {
    prose: 'brings back the state with which the cluster began: that of its file, or a new one',
    run: async (options) => {
      const cluster = context(options);
      await main(['up', ...(await resetCluster(cluster)), ...placeFlags(cluster), ...uplinkFlag(options)]);
    },
  },
  fork: {
    prose: 'starts a copy of the running cluster beside it, in a directory of its own: fork DIR',
    run: async (options) => {
      const cluster = context(options);
      const port = options.optional('api-port') === undefined ? undefined : options.int('api-port');
      await forkCluster(cluster, options.args[1], port, (flags, places) =>
        main(['up', ...flags, ...placeFlags({ ...cluster, ...places }), ...uplinkFlag(options)]),
      );
    },
  },
  stop: { prose: 'switches the machines off; "up" boots them again, with all that they hold', run: stop },
  down: { prose: 'removes the cluster and all that is in it, but not the built images', run: down },
  cut: {
    prose: 'takes the network from a machine, while all on it runs on: cut m-k8s',
    run: (options) => setLink(options, false),
  },
  connect: { prose: 'gives it back: connect m-k8s', run: (options) => setLink(options, true) },
  status: { prose: 'shows machines, nodes, pods, and what answers at 127.0.0.1', run: status },
  exec: { prose: 'runs a command on a machine: exec m-k8s crictl ps', run: shell },
  images: {
    prose: 'builds the images without starting anything',
    run: async (options) => {
      const target = context(options);
      const layout = await buildImages(target);
      await target.progress.phase('images unpacked', async (detail) => target.driver.prepare?.(layout, detail));
    },
  },
  'node-image': {
    prose: 'makes an archive of the image of a node, for "docker load"',
    run: nodeArchive,
  },
  ...Object.fromEntries(Object.entries(innerCommands).map(([name, run]) => [name, { run }])),
};

/** Those that people call, each with a word on what it does. */
function listing(): string {
  const told = Object.entries(commands).filter(([, { prose }]) => prose !== undefined);
  const width = Math.max(...told.map(([name]) => name.length)) + 2;
  return told.map(([name, { prose }]) => `  ${name.padEnd(width)}${prose}`).join('\n');
}

export async function main(argv: readonly string[]): Promise<void> {
  // Images and machines have programs that are not root. What is secret is written with a mode of its own.
  process.umask(0o022);
  const options = parseOptions(
    {
      name: 'coxswain cluster',
      version: '1.36.0',
      prose: `Runs a complete cluster on this machine.\n\nCommands:\n${listing()}`,
      usage: 'COMMAND [flags]',
      rows: [...clusterFlags, ...innerFlags.map((row) => ({ ...row, hidden: true }))],
    },
    argv,
  );
  const name = options.args[0] ?? '';
  const command = Object.hasOwn(commands, name) ? commands[name] : undefined;
  if (command === undefined) throw new OptionError(`unknown command "${name}"; there are:\n${listing()}`);
  try {
    await command.run(options);
  } catch (err) {
    if (!(err instanceof MachineError)) throw err;
    process.stderr.write(`\nfailed: ${err.message}\nfix:    ${err.fix}\n`);
    process.exitCode = 1;
  }
}
