/** The `docker` command of `coxswain kind --install --docker`. It answers for nodes, and passes everything else on. */
import { attempt } from '../../../../pkg/base/errors.ts';
import type { JsonObject } from '../../../../pkg/base/json.ts';
import { setNodeLink } from '../../../../pkg/cluster/operations/running-node.ts';
import { parseCommandLine, type CommandLine, type FlagRow } from '../../command-line.ts';
import type { Session } from '../../session.ts';
import { kindClusters } from '../clusters.ts';
import { printToStdout, refuse, type DockerCall, type DockerHandler } from './docker-call.ts';
import { EngineCommand } from './engine-command.ts';
import { formatDockerNetwork, formatObject } from './format.ts';
import { containerLines } from './list-containers.ts';
import { joinKindNetwork } from './network.ts';
import { copyFiles, execInNodeContainer, printNodeLogs, type CopyEnd } from './node-commands.ts';
import {
  findContainer,
  inspectContainer,
  inspectNetwork,
  kindNetwork,
  nodeContainers,
  portBindings,
  type NodeContainer,
  type PortBinding,
} from './node-containers.ts';
import { powerHandlers } from './power-commands.ts';
import { unsupportedCommandError } from './unsupported-commands.ts';

/** The flags of the commands, in the form -SHORT,--LONG. Those that end in "=" take a value. */
const dockerFlags = {
  ps: '-a,--all -q,--quiet -f,--filter= --format= --no-trunc -s,--size',
  inspect: '-f,--format= --type= -s,--size',
  'network inspect': '-f,--format= -v,--verbose',
  exec: '-d,--detach --detach-keys= -e,--env= --env-file= -i,--interactive --privileged -t,--tty -u,--user= -w,--workdir=',
  cp: '-a,--archive -L,--follow-link -q,--quiet',
  stop: '-s,--signal= -t,--timeout= --time=',
  restart: '-s,--signal= -t,--timeout= --time=',
  kill: '-s,--signal=',
  start: '-a,--attach -i,--interactive',
  pause: '',
  unpause: '',
  port: '',
  logs: '-f,--follow -n,--tail= --since= --until= -t,--timestamps --details',
  'network connect': '--ip= --ip6= --alias=',
  'network disconnect': '-f,--force',
};
type DockerCommand = keyof typeof dockerFlags;

function parse(command: DockerCommand, words: readonly string[]): CommandLine | undefined {
  const flags = (dockerFlags[command].match(/\S+/g) ?? []).map((text): FlagRow => {
    const [, short, name = '', hasValue] = /^(?:-(\w),)?--([\w-]+)(=)?$/.exec(text) ?? [];
    return { name, short, description: '', repeats: true, ...(hasValue !== undefined && { value: 'VALUE' }) };
  });
  const row = { group: '', summary: '', flags, passesThrough: command === 'exec' };
  const line = attempt(() => parseCommandLine(row, words));
  return line === 'help' ? undefined : line;
}

function commandOf(argv: readonly string[]): readonly [command: string, words: readonly string[]] {
  const [first = '', second = ''] = argv;
  if (first === 'network') return [`network ${second}`, argv.slice(2)];
  if (first === 'container') return [second === 'ls' || second === 'list' ? 'ps' : second, argv.slice(2)];
  return [first, argv.slice(1)];
}

async function list({ argv, line, engine, containers }: DockerCall): Promise<number> {
  const { code, stdout, stderr } = await engine.capture(argv);
  const lines = await containerLines(containers, line, stdout === '');
  process.stdout.write(stdout);
  printToStdout(lines);
  // Nodes need no engine.
  if (lines.length > 0) return 0;
  process.stderr.write(stderr);
  return code;
}

async function inspect({ argv, line, engine, containers }: DockerCall, type?: string): Promise<number | undefined> {
  const isNetwork = (word: string): boolean => word === kindNetwork && (type ?? 'network') === 'network';
  const nodeOf = (word: string): NodeContainer | undefined =>
    (type ?? 'container') === 'container' ? findContainer(containers, word) : undefined;
  if (!line.args.some((word) => isNetwork(word) || nodeOf(word) !== undefined)) return undefined;
  const objects: JsonObject[] = [];
  let exitCode = 0;
  for (const word of line.args) {
    const node = nodeOf(word);
    const kind = isNetwork(word) ? 'network' : (type ?? (argv[0] === 'container' ? 'container' : undefined));
    const result = node ? undefined : await engine.capture(['inspect', ...(kind ? ['--type', kind] : []), word]);
    const [real] = result?.code === 0 ? (JSON.parse(result.stdout) as readonly JsonObject[]) : [];
    if (node !== undefined) objects.push(await inspectContainer(node));
    else if (isNetwork(word)) objects.push(inspectNetwork(containers, real));
    else if (real !== undefined) objects.push(real);
    else {
      process.stderr.write(result?.stderr ?? '');
      exitCode = 1;
    }
  }
  const format = line.text('format');
  if (format === undefined || format === 'json') printToStdout([JSON.stringify(objects, undefined, format ? 0 : 4)]);
  else printToStdout(objects.map((object) => ('IPAM' in object ? formatDockerNetwork : formatObject)(format, object)));
  return exitCode;
}

async function listPorts({ line, containers }: DockerCall): Promise<number | undefined> {
  const [name, wanted] = line.args;
  const container = findContainer(containers, name);
  if (container === undefined) return undefined;
  const bindings = await portBindings(container);
  const hostEnd = ({ HostIp, HostPort }: PortBinding): string => `${HostIp.replace(/.*:.*/, '[$&]')}:${HostPort}`;
  if (wanted === undefined) {
    printToStdout(bindings.map((binding) => `${binding.port} -> ${hostEnd(binding)}`));
    return 0;
  }
  const matching = bindings.filter(({ port }) => port === wanted || port === `${wanted}/tcp`);
  printToStdout(matching.map(hostEnd));
  return matching.length > 0 ? 0 : refuse(`no public port '${wanted}' published for ${name}`);
}

function changeLink(isUp: boolean): DockerHandler {
  return async ({ line, containers }) => {
    const [network, name] = line.args;
    const container = findContainer(containers, name);
    if (container === undefined || network !== kindNetwork) return undefined;
    await setNodeLink(container.cluster, container.name, isUp);
    return 0;
  };
}

const handlers: Readonly<Record<DockerCommand, DockerHandler>> = {
  ...powerHandlers,
  port: listPorts,
  'network connect': changeLink(true),
  'network disconnect': changeLink(false),
  logs: ({ line, containers, bundle }) => {
    const container = findContainer(containers, line.args[0]);
    return container && printNodeLogs(bundle, container, line);
  },
  ps: list,
  inspect: (call) => inspect(call, call.line.text('type')),
  'network inspect': (call) => inspect(call, 'network'),
  exec: ({ line, containers, bundle }) => {
    const container = findContainer(containers, line.args[0]);
    return container && execInNodeContainer(bundle, container, line);
  },
  cp: ({ line, containers, bundle }) => {
    const [from, to, surplus] = line.args.map((word): CopyEnd => {
      const [, name, file = ''] = /^([^/.:][^/:]*):(.*)$/s.exec(word) ?? [];
      const container = findContainer(containers, name);
      return { container, file: container === undefined ? word : file };
    });
    if (!from || !to || surplus || (from.container === undefined) === (to.container === undefined)) return undefined;
    return copyFiles(bundle, from, to, line.boolean('follow-link') === true);
  },
};

/** `file` is the docker executable that this one hides. Returns the exit code. */
export async function runDocker(file: string, argv: readonly string[], session: Session): Promise<number> {
  const engine = new EngineCommand(file);
  const [command, words] = commandOf(argv);
  const containers = nodeContainers(session);
  const line =
    containers.length > 0 && Object.hasOwn(handlers, command) ? parse(command as DockerCommand, words) : undefined;
  const call = line && { argv, line, engine, containers, bundle: session.host().bundle };
  const exitCode = call && (await handlers[command as DockerCommand](call));
  if (exitCode !== undefined) return exitCode;
  const unsupported = unsupportedCommandError(command, words, containers);
  if (unsupported !== undefined) return refuse(unsupported);
  // The cluster may have restarted, or be older than this command or the engine's last "docker network prune".
  if (command === 'network connect' && words.includes(kindNetwork) && containers.length > 0)
    await joinKindNetwork(engine, kindClusters(session).names, session);
  return engine.attach(argv);
}
