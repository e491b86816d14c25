/** `docker exec`, `docker logs` and `docker cp` for nodes. */
import { fstatSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { OptionError } from '../../../../pkg/base/option-error.ts';
import { builtInCommand } from '../../../../pkg/cluster/host/built-in-kubectl.ts';
import { scriptCommand } from '../../../../pkg/cluster/host/shell-script.ts';
import type { CommandLine } from '../../command-line.ts';
import { startProgram } from './engine-command.ts';
import type { NodeContainer } from './node-containers.ts';

/** Returns the host's command that runs `command` on a node, with any driver. */
function commandOnNode(bundle: string, { name }: NodeContainer, command: readonly string[]): readonly string[] {
  return builtInCommand(bundle, ['shell', name, '--', ...command]);
}

function variablesOf(line: CommandLine): readonly string[] {
  const ofFiles = (line.all('env-file') ?? []).flatMap((file) => readFileSync(file, 'utf8').split(/\r?\n/));
  return [...ofFiles.filter((text) => /^\s*[^#\s]/.test(text)), ...(line.all('env') ?? [])].flatMap((text) => {
    if (text.includes('=')) return text;
    return process.env[text] === undefined ? [] : `${text}=${process.env[text]}`;
  });
}

/** As for Docker, a user gets the group and the home in /etc/passwd. An ID without an entry gets the group 0 and "/". */
const asUserScript = `IFS=: read -r _ _ _ group _ home _ < <(getent passwd "\${1%%:*}")
user=$1; shift; [[ $user == *[!0-9]* ]] || user+=:\${group:-0}
HOME=\${home:-/} exec chroot --userspec="$user" / "$@"`;

export function execInNodeContainer(bundle: string, container: NodeContainer, line: CommandLine): Promise<number> {
  if (line.passed.length === 0) throw new OptionError('"docker exec" requires at least 2 arguments');
  const user = line.text('user') || 'root';
  const isDetached = line.boolean('detach') === true;
  const hasInput = line.boolean('interactive') === true && !isDetached;
  const command = [
    ...(isDetached ? ['setsid', '--fork', 'sh', '-c', 'exec "$@" > /dev/null 2>&1', 'sh'] : []),
    // A socket cannot be opened as /dev/stdin, and Node.js gives its children sockets.
    ...(hasInput && fstatSync(0).isSocket() ? ['bash', '-c', 'exec "$@" < <(cat 2> /dev/null)', 'bash'] : []),
    ...(/^(root|0)(:(root|0))?$/.test(user) ? [] : ['bash', '-c', asUserScript, 'bash', user]),
    ...['env', `--chdir=${line.text('workdir') ?? '/'}`, '--', ...variablesOf(line), ...line.passed],
  ];
  const stdio = [hasInput ? 'inherit' : 'ignore', 'inherit', 'inherit'] as const;
  return startProgram(commandOnNode(bundle, container, command), [...stdio]).exitCode;
}

/** A node has no console, so its log is that of its services. */
export function printNodeLogs(bundle: string, container: NodeContainer, line: CommandLine): Promise<number> {
  const tail = line.text('tail') ?? 'all';
  // Docker's relative times have no sign.
  const times = ['since', 'until'].flatMap((flag) =>
    (line.all(flag) ?? []).map((time) => `--${flag}=${time.replace(/^\d+[smh]$/, '-$&')}`),
  );
  const flags = [...times, ...(/^\d+$/.test(tail) ? [`--lines=${tail}`] : [])];
  const command = ['journalctl', '--no-pager', ...flags, ...(line.boolean('follow') === true ? ['--follow'] : [])];
  return startProgram(commandOnNode(bundle, container, command), ['ignore', 'inherit', 'inherit']).exitCode;
}

/** One end of a copy. Without a container, it is on the host. */
export interface CopyEnd {
  readonly container: NodeContainer | undefined;
  readonly file: string;
}

/** Copies files as a tar stream. As for Docker, "-" on the host is that stream itself. */
export async function copyFiles(bundle: string, from: CopyEnd, to: CopyEnd, followsLinks: boolean): Promise<number> {
  const at = ({ container }: CopyEnd, command: readonly string[]): readonly string[] =>
    container === undefined ? command : commandOnNode(bundle, container, command);
  const pathOf = ({ container, file }: CopyEnd): string =>
    container === undefined || file.startsWith('/') ? file : `/${file}`;
  const isStream = ({ container, file }: CopyEnd): boolean => container === undefined && file === '-';
  if (isStream(from))
    return startProgram(at(to, ['tar', '-xpf', '-', '--no-same-owner', '-C', pathOf(to)]), 'inherit').exitCode;
  const source = pathOf(from);
  const isContent = /(^|\/)\.{0,2}$/.test(source.replace(/(?<=.)\/+$/, ''));
  const name = isContent ? '.' : path.posix.basename(source);
  const directory = isContent ? source : path.posix.dirname(source);
  // COPYFILE_DISABLE keeps the tar of macOS from adding ._ files.
  const tar = ['env', 'COPYFILE_DISABLE=1', 'tar', followsLinks ? '-chf' : '-cf', '-', '-C', directory, '--', name];
  const packing = startProgram(at(from, tar), ['ignore', isStream(to) ? 'inherit' : 'pipe', 'inherit']);
  if (packing.child.stdout === null) return packing.exitCode;
  const unpack = at(to, scriptCommand('receive-copy.sh', [name, pathOf(to)]));
  const unpacking = startProgram(unpack, [packing.child.stdout, 'inherit', 'inherit']);
  packing.child.stdout.destroy();
  return (await Promise.all([packing.exitCode, unpacking.exitCode])).every((code) => code === 0) ? 0 : 1;
}
