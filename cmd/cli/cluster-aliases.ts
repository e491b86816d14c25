/** `coxswain cluster`, which the Make targets call: the commands of the CLI, applied to a state directory. */
import path from 'node:path';
import { version as coxswainVersion } from '../../package.json';
import { OptionError } from '../../pkg/base/option-error.ts';
import { NoDriverError } from '../../pkg/cluster/drivers/drivers.ts';
import { LocalCluster } from '../../pkg/cluster/cluster.ts';
import { nearestStateDirectory } from '../../pkg/cluster/home-directories.ts';
import { requireIntendedCluster } from '../../pkg/cluster/select.ts';
import { NamedClusters } from '../../pkg/cluster/clusters.ts';
import { runDemo } from '../../pkg/cluster/operations/demo.ts';
import { runSimulatedDemo } from '../../pkg/cluster/operations/simulated-demo.ts';
import { clusterFlags, currentFlags } from './cluster-flags.ts';
import { parseCommandLine, type CommandLine, type CommandRow } from './command-line.ts';
import { commands, requestFlags } from './commands.ts';
import { flagsHelp } from './help.ts';
import { execOnNode, setLink } from './inspection.ts';
import { status } from './status.ts';
import { buildAllImages, writeNodeImage } from './images.ts';
import {
  createOrStart,
  deleteClusters,
  forkToDirectory,
  readRequest,
  reset,
  save,
  stop,
  upgrade,
} from './lifecycle.ts';
import { otherToolsHint } from './other-tools.ts';
import { directoryReports } from './reports.ts';
import { Session, type Action } from './session.ts';
import { defaultStateDirectory } from '../../pkg/cluster-model/state/layout.ts';

interface Alias {
  readonly summary: string;
  readonly run: Action;
  /** What the required argument is, and an example. */
  readonly argument?: readonly [string, string];
}

async function demo(line: CommandLine, session: Session): Promise<void> {
  const host = { ...session.host(), write: session.write };
  try {
    await createOrStart(line, session, (running) => runDemo({ ...host, ...running }));
  } catch (err) {
    const hasExplicitDriver = session.directory?.request.spec.driver !== undefined;
    if (!(err instanceof NoDriverError) || hasExplicitDriver) throw err;
    await runSimulatedDemo(host, { message: err.message, fix: err.driverFix });
  }
}

const node = ['a node', 'm-k8s'] as const;

export const aliases: Readonly<Record<string, Alias>> = {
  up: { summary: 'Create the cluster, start it, or repair it', run: createOrStart },
  upgrade: { summary: commands.upgrade.summary, run: upgrade },
  demo: { summary: 'Run "up", deploy nginx, and request it through a Service', run: demo },
  save: { summary: `${commands.save.summary}: save FILE`, run: save, argument: ['a file', 'cluster.tar'] },
  reset: { summary: commands.reset.summary, run: reset },
  fork: {
    summary: `${commands.fork.summary}: fork DIR`,
    run: forkToDirectory,
    argument: ['a directory for the copy', 'second'],
  },
  stop: { summary: commands.stop.summary, run: stop },
  down: { summary: 'Delete the cluster and its data, but not the built images', run: deleteClusters },
  disconnect: { summary: commands.disconnect.summary, run: setLink(false), argument: node },
  connect: { summary: commands.connect.summary, run: setLink(true), argument: node },
  status: { summary: commands.status.summary, run: status },
  exec: { summary: 'Run a command on a node: exec m-k8s -- crictl ps -q', run: execOnNode },
  images: { summary: 'Build the images without starting a cluster', run: buildAllImages },
  'node-image': { summary: 'Write the node image to an archive for "docker load"', run: writeNodeImage },
};

export const formerAliases: Readonly<Record<string, string>> = { cut: 'disconnect' };

/** Every alias takes every flag, because the Makefile passes the same ones to each. */
export const syntax: CommandRow = { group: '', summary: '', flags: [...clusterFlags, ...requestFlags] };

const listing = Object.entries(aliases)
  .map(([name, { summary }]) => `  ${name.padEnd(12)}${summary}`)
  .join('\n');

const help = (): string =>
  `Usage: coxswain cluster COMMAND [flags]\n\nManages the cluster of a state directory. For named clusters, see "coxswain --help".\n\nCommands:\n${listing}\n\nOptions:\n${flagsHelp(syntax)}`;

function parse(argv: readonly string[]): CommandLine | 'help' {
  const isOwn = (word: string): boolean => syntax.flags.some(({ name }) => word.split('=')[0] === `--${name}`);
  // In "exec NODE COMMAND...", the first unknown flag belongs to COMMAND.
  const isForeign = (word: string, index: number): boolean => index > 2 && word.startsWith('-') && !isOwn(word);
  const end = argv.includes('--') ? argv.indexOf('--') : argv[0] === 'exec' ? argv.findIndex(isForeign) : -1;
  const passed = end < 0 ? [] : ['--', ...argv.slice(argv[end] === '--' ? end + 1 : end)];
  // A flag with an empty value, as from an unset variable, has its default.
  const words = argv.slice(0, end < 0 ? undefined : end).filter((word) => !/^--[a-z-]+=$/.test(word));
  const given = parseCommandLine(syntax, words);
  return given === 'help' ? given : parseCommandLine(syntax, [...words, ...currentFlags(given), ...passed]);
}

export async function runClusterAlias(argv: readonly string[]): Promise<void> {
  const session = new Session(directoryReports);
  if (argv[0] === '--version') return session.write(`${coxswainVersion}\n`);
  const line = parse(argv);
  if (line === 'help') return session.write(help());
  const [name = '', ...args] = line.args;
  const alias = Object.hasOwn(aliases, name) ? aliases[name] : aliases[formerAliases[name] ?? ''];
  if (alias === undefined)
    throw new OptionError(`unknown command "${name}"${otherToolsHint(name)}; available commands:\n${listing}`);
  if (alias.argument !== undefined && args.length === 0)
    throw new OptionError(`${name}: specify ${alias.argument[0]}, for example "${name} ${alias.argument[1]}"`);
  // Ignoring a cluster's name here would change or delete another cluster.
  if (['down', 'reset', 'stop', 'upgrade'].includes(name) && args.length > 0) {
    throw new OptionError(`${name}: unexpected argument "${args[0]}"; select a cluster with --name or --state-dir`);
  }
  // These two work in a subdirectory of a project.
  const nearest = name === 'status' || name === 'exec' ? nearestStateDirectory() : undefined;
  const stateDirectory = line.text('state-dir') ?? nearest ?? defaultStateDirectory;
  session.selector = { stateDirectory };
  session.installation = { bundle: line.text('bundle'), deployDirectory: line.text('deploy-dir') };
  await session.reporting(async () => {
    const request = await readRequest(line, session);
    session.directory = {
      request,
      cluster: new LocalCluster(path.resolve(stateDirectory), session.host(), request.spec),
    };
    const losesData = name === 'down' || name === 'reset' || (name === 'stop' && line.boolean('force') === true);
    if (losesData && line.text('state-dir') === undefined) {
      const chosen = { name: undefined, stateDirectory: session.directory.cluster.stateDirectory };
      requireIntendedCluster(new NamedClusters(session.host()), chosen);
    }
    await alias.run(line.withArgs(args), session);
  });
}
