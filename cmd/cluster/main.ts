import { existsSync } from 'node:fs';
import path from 'node:path';
import { version as coxswainVersion } from '../../package.json';
import { OptionError, parseOptions, type Options } from '../../pkg/base/options.ts';
import { builtInCommand } from '../../pkg/cluster/host/built-in-kubectl.ts';
import { findExecutable } from '../../pkg/cluster/host/find-executable.ts';
import { buildImages } from '../../pkg/cluster/rootfs/build-images.ts';
import { WorkloadsNotReadyError } from '../../pkg/cluster/bootstrap/wait-for-pods.ts';
import { shellArgument } from '../../pkg/cluster/named/fix-commands.ts';
import { chooseDriver } from '../../pkg/cluster/lifecycle/drivers.ts';
import { freePort } from '../../pkg/cluster/host/free-port.ts';
import { LocalCluster, type ClusterHost, type RunningCluster } from '../../pkg/cluster/lifecycle/local-cluster.ts';
import { runningNode, setNodeLink } from '../../pkg/cluster/operations/running-node.ts';
import { runDemo } from '../../pkg/cluster/operations/demo.ts';
import { buildNodeArchive } from '../../pkg/cluster/drivers/docker/node-image.ts';
import { ClusterError } from '../../pkg/cluster/contracts/cluster-error.ts';
import { printStatus } from '../../pkg/cluster/operations/print-status.ts';
import { giveToUser, reportDriver, reportNotices, saveAndReport, stopAndReport } from '../cli/reports.ts';
import { Session } from '../cli/session.ts';
import { specOfOptions, stateDirectoryOf } from './spec-of-options.ts';
import { clusterFlags } from './flags.ts';
import { internalFlags } from './internal-flags.ts';
import { internalCommands } from './internal-commands.ts';

interface Invocation {
  readonly options: Options;
  readonly session: Session;
  readonly host: ClusterHost;
  readonly cluster: LocalCluster;
}

/** Scripts parse the "up in" line, so do not reword it. */
function reportUp(session: Session, running: RunningCluster): void {
  const { stateDirectory, progress } = running.options;
  const kubeconfig = path.join(stateDirectory, 'kubeconfig');
  giveToUser(kubeconfig);
  reportNotices(session, running);
  const builtIn = builtInCommand(running.options.bundle, ['kubectl']).map(shellArgument).join(' ');
  const kubectl = findExecutable('kubectl') === undefined ? builtIn : 'kubectl';
  session.print(
    `up in ${progress.totalSeconds.toFixed(1)} s; try: export KUBECONFIG=${shellArgument(kubeconfig)}; ${kubectl} get pods -A`,
  );
}

function reportDashboard(session: Session, { options }: RunningCluster): void {
  session.print(`Dashboard: ${options.driver.pageAddress ?? 'run "coxswain dashboard"'}`);
}

async function start({ options, session, cluster }: Invocation): Promise<RunningCluster> {
  const file = options.optional('from');
  const from = file === undefined ? undefined : path.resolve(file);
  const requested = specOfOptions(options);
  const choice = cluster.record?.isComplete === true ? undefined : await chooseDriver({ ...requested, from });
  if (choice !== undefined) reportDriver(session, choice);
  const running = await cluster.start({ from, hasImages: options.bool('has-images') }, { driver: choice?.driver });
  reportUp(session, running);
  return running;
}

async function demo(invocation: Invocation): Promise<void> {
  const running = await start(invocation);
  await runDemo({ ...running.options, write: invocation.session.write });
  reportDashboard(invocation.session, running);
}

async function save({ options, session, cluster }: Invocation): Promise<void> {
  const [, file] = options.args;
  if (file === undefined) throw new OptionError('save: specify a file, for example "save cluster.tar"');
  await saveAndReport(session, cluster, file);
  session.print(`To restore it on any host, run "coxswain cluster up --from ${file}".`);
}

async function reset({ options, session, cluster }: Invocation): Promise<void> {
  const running = await cluster.reset({ force: options.bool('force') });
  reportUp(session, running);
  reportDashboard(session, running);
}

async function fork({ options, session, host, cluster }: Invocation): Promise<void> {
  const [, name] = options.args;
  if (name === undefined) throw new OptionError('fork: specify a directory for the copy, for example "fork second"');
  const copy = new LocalCluster(path.resolve(name), host);
  if (existsSync(path.join(copy.stateDirectory, 'lab')))
    throw new ClusterError(
      'boot-failed',
      `a cluster already exists in ${name}`,
      `choose another directory, or delete that cluster with "coxswain cluster down --state-dir=${name}"`,
    );
  const requested = specOfOptions(options);
  const running = await cluster.fork(copy.stateDirectory, async (spec, saved) => {
    session.selector = { stateDirectory: name };
    const [apiPort, offline] = [requested.apiPort ?? (await freePort()), requested.offline ?? spec.offline];
    return copy.start(saved, { ...spec, apiPort, offline });
  });
  reportUp(session, running);
  reportDashboard(session, running);
}

async function setLink({ options, session, cluster }: Invocation, isUp: boolean): Promise<void> {
  const [command = '', name] = options.args;
  if (name === undefined) throw new OptionError(`${command}: specify a node, for example "${command} m-k8s"`);
  session.print(await setNodeLink(cluster.open().driver, name, isUp));
}

async function exec({ options, session, cluster }: Invocation): Promise<void> {
  const [, name = 'm-k8s', ...command] = options.args;
  const node = await runningNode(cluster.open().driver, name);
  const result = await node.exec(command.length === 0 ? ['true'] : command);
  session.write(result.stdout);
  process.stderr.write(result.stderr);
  process.exitCode = result.code;
}

async function images({ cluster }: Invocation): Promise<void> {
  const target = cluster.open();
  const layout = await buildImages(target);
  await target.progress.phase('images unpacked', async (detail) => target.driver.prepare?.(layout, detail));
}

async function nodeArchive({ session, cluster }: Invocation): Promise<void> {
  const parts = cluster.open();
  const layout = await buildImages(parts);
  const file = await parts.progress.phase('node image built', (detail) =>
    buildNodeArchive(
      { ...parts, cacheDirectory: path.join(parts.stateDirectory, 'cache'), layout: () => Promise.resolve(layout) },
      detail,
    ),
  );
  session.print(`for "docker load": ${file}`);
}

interface ClusterCommand {
  readonly description: string;
  readonly run: (invocation: Invocation) => Promise<void>;
}

const commands: Readonly<Record<string, ClusterCommand>> = {
  up: {
    description: 'Create the cluster, start it, or repair it',
    run: async (invocation) => reportDashboard(invocation.session, await start(invocation)),
  },
  upgrade: {
    description: 'Upgrade the running cluster to this release; pods keep running',
    run: async ({ session, host, cluster }) => {
      await cluster.upgrade();
      session.print(`upgraded in ${host.progress.totalSeconds.toFixed(1)} s`);
    },
  },
  demo: { description: 'Run "up", deploy nginx, and request it through a Service', run: demo },
  save: { description: 'Save a snapshot of the running cluster, for "up --from FILE": save FILE', run: save },
  reset: { description: 'Restore the cluster to its initial state', run: reset },
  fork: { description: 'Start a copy of the running cluster in another directory: fork DIR', run: fork },
  stop: {
    description: 'Stop the cluster and keep its data',
    run: ({ options, session, cluster }) => stopAndReport(session, cluster, { force: options.bool('force') }),
  },
  down: {
    description: 'Delete the cluster and its data, but not the built images',
    run: ({ options, cluster }) => cluster.delete({ purge: options.bool('purge'), force: options.bool('force') }),
  },
  disconnect: {
    description: 'Disconnect a node from the network: disconnect m-k8s',
    run: (invocation) => setLink(invocation, false),
  },
  connect: { description: 'Reconnect a node: connect m-k8s', run: (invocation) => setLink(invocation, true) },
  status: {
    description: 'Show nodes, pods and published ports',
    run: async ({ session, cluster }) => {
      if (!(await printStatus(cluster.open(), (text) => session.print(text.replace(/\n$/, ''))))) process.exitCode = 1;
    },
  },
  exec: { description: 'Run a command on a node: exec m-k8s -- crictl ps -q', run: exec },
  images: { description: 'Build the images without starting a cluster', run: images },
  'node-image': { description: 'Write the node image to an archive for "docker load"', run: nodeArchive },
};

function listing(): string {
  return Object.entries(commands)
    .map(([name, { description }]) => `  ${name.padEnd(12)}${description}`)
    .join('\n');
}

/** In `exec NODE COMMAND...`, inserts "--" before the first unknown flag, which belongs to COMMAND. */
function withCommandSeparated(argv: readonly string[]): readonly string[] {
  const isOwn = (word: string): boolean => clusterFlags.some(({ name }) => word.split('=')[0] === `--${name}`);
  const first = argv.findIndex((word, index) => index > 2 && word.startsWith('-') && !isOwn(word));
  if (argv[0] !== 'exec' || first < 0 || argv.includes('--')) return argv;
  return [...argv.slice(0, first), '--', ...argv.slice(first)];
}

export async function main(argv: readonly string[]): Promise<void> {
  const options = parseOptions(
    {
      name: 'coxswain cluster',
      version: coxswainVersion,
      description: `Manages the cluster of a state directory. For named clusters, see "coxswain --help".\n\nCommands:\n${listing()}`,
      usage: 'COMMAND [flags]',
      rows: [...clusterFlags, ...internalFlags.map((row) => ({ ...row, hidden: true }))],
    },
    withCommandSeparated(argv),
  );
  const [name = ''] = options.args;
  const inner = Object.hasOwn(internalCommands, name) ? internalCommands[name] : undefined;
  const session = new Session();
  if (inner !== undefined) {
    process.umask(0o022);
    return session.reporting(() => inner(options));
  }
  // "cut" is the former name of "disconnect".
  const current = name === 'cut' ? 'disconnect' : name;
  const command = Object.hasOwn(commands, current) ? commands[current] : undefined;
  if (command === undefined) throw new OptionError(`unknown command "${name}"; available commands:\n${listing()}`);
  await session.reporting(async () => {
    const stateDirectory = stateDirectoryOf(options, name === 'status' || name === 'exec');
    session.selector = { stateDirectory };
    const host = session.host({ bundle: options.optional('bundle'), deployDirectory: options.optional('deploy-dir') });
    const cluster = new LocalCluster(path.resolve(stateDirectory), host, specOfOptions(options));
    await command.run({ options, session, host, cluster }).catch((err: unknown) => {
      if (err instanceof WorkloadsNotReadyError) giveToUser(cluster.kubeconfigFile);
      throw err;
    });
  });
}
