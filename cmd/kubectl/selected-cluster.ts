/** Lets kubectl, and the tools that take its flags, select a cluster as the other commands do. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { attempt } from '../../pkg/base/errors.ts';
import { OptionError } from '../../pkg/base/option-error.ts';
import { ClusterError } from '../../pkg/cluster/model/contracts/cluster-error.ts';
import { hasCluster } from '../../pkg/cluster/model/state/cluster-record.ts';
import { kubeconfigOf, stateFiles } from '../../pkg/cluster/model/state/layout.ts';
import { currentCluster } from '../../pkg/cluster/contexts/current-cluster.ts';
import { kubeconfigFiles } from '../../pkg/cluster/contexts/user-kubeconfig.ts';
import { ClusterDirectories, clusterTitle, type ClusterLocation } from '../../pkg/cluster/directories.ts';
import { environmentCluster, selectCluster } from '../../pkg/cluster/select.ts';
import type { Environment } from '../../pkg/cluster/host/host-user.ts';

/** These commands of kubectl have a --name of their own. */
const commandsWithName = ['autoscale', 'expose'];

export interface SelectedKubeconfig {
  /** The arguments without --name and --state-dir. */
  readonly argv: readonly string[];
  /** Undefined if the usual kubeconfig applies. */
  readonly kubeconfig: string | undefined;
}

function takeCluster(words: readonly string[]): { readonly argv: readonly string[]; readonly cluster?: string } {
  const argv: string[] = [];
  const clusters = new Set<string>();
  for (let index = 0; index < words.length; index++) {
    const word = words[index] ?? '';
    const [, flag, inlineValue] = /^--(name|state-dir)(?:=(.*))?$/s.exec(word) ?? [];
    const isOwnName = flag === 'name' && argv.some((earlier) => commandsWithName.includes(earlier));
    if (flag === undefined || isOwnName || argv.includes('--')) {
      argv.push(word);
      continue;
    }
    const value = inlineValue ?? words[++index] ?? '';
    if (value === '') throw new OptionError(`--${flag} needs a value`);
    clusters.add(flag === 'name' ? value : path.resolve(value));
  }
  const [cluster, other] = clusters;
  if (other !== undefined) throw new OptionError(`"${cluster}" and "${other}" name different clusters`);
  return { argv, ...(cluster !== undefined && { cluster }) };
}

function connectionFlagIn(argv: readonly string[]): string | undefined {
  const ownWords = argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv;
  return ownWords.find((word) => /^(--(kubeconfig|context|cluster|server)(=|$)|-s)/.test(word));
}

/** A kubeconfig can run programs, so a file that came with a repository or from another user does not count. */
function isPrivateFile(file: string): boolean {
  const stats = attempt(() => statSync(file));
  if (stats === undefined || process.getuid === undefined) return stats !== undefined;
  return stats.uid === process.getuid() && (stats.mode & 0o077) === 0;
}

/** After `sudo make up`, the user can read only the second file. */
function kubeconfigsOf({ stateDirectory }: ClusterLocation): readonly string[] {
  return [stateFiles.connection.pathIn(stateDirectory), kubeconfigOf(stateDirectory)];
}

function kubeconfigOfNamed(directories: ClusterDirectories, cluster: string): string | undefined {
  const location = directories.locate(cluster);
  // The user's context may have a namespace, or another user.
  if (currentCluster(directories)?.location?.stateDirectory === location.stateDirectory) return undefined;
  const files = hasCluster(location.stateDirectory) ? kubeconfigsOf(location) : [];
  const file = files.find(isPrivateFile) ?? files.find((each) => existsSync(each));
  if (file !== undefined) return file;
  throw new OptionError(`cannot find the kubeconfig of ${clusterTitle(location)}; "coxswain list" shows your clusters`);
}

function kubeconfigOfOnly(directories: ClusterDirectories): string | undefined {
  const { env } = directories;
  const files = kubeconfigFiles(env).filter((file) => existsSync(file));
  // A pipe can be read only once.
  if (files.some((file) => !statSync(file).isFile())) return undefined;
  const texts = files.map((file) => attempt(() => readFileSync(file, 'utf8')) ?? '');
  // Parsing the files here would slow down every call.
  if (texts.some((text) => /current-context"?: *["']?[^\s"']/.test(text))) return undefined;
  // A mistyped KUBECONFIG must not lead to another cluster, and a pod has its service account.
  if ((env['KUBECONFIG'] && files.length === 0) || env['KUBERNETES_SERVICE_HOST']) return undefined;
  try {
    return kubeconfigsOf(selectCluster(directories)).find(isPrivateFile);
  } catch (cause) {
    throw cause instanceof ClusterError ? new OptionError(`${cause.message}; ${cause.fix}`) : cause;
  }
}

/** kubectl's own flags win over COXSWAIN_CLUSTER. Unlike other commands, it follows a context to any cluster. */
export function selectKubeconfig(words: readonly string[], env: Environment = process.env): SelectedKubeconfig {
  const { argv, cluster: given } = takeCluster(words);
  const connectionFlag = connectionFlagIn(argv);
  if (given !== undefined && connectionFlag !== undefined) {
    throw new OptionError(`${connectionFlag}: cannot be combined with --name or --state-dir`);
  }
  if (connectionFlag !== undefined) return { argv, kubeconfig: undefined };
  const directories = new ClusterDirectories(env);
  const cluster = given ?? environmentCluster(directories);
  return {
    argv,
    kubeconfig: cluster === undefined ? kubeconfigOfOnly(directories) : kubeconfigOfNamed(directories, cluster),
  };
}

/** Returns the arguments for a tool, with --kubeconfig in place of the words that name a cluster. */
export function withSelectedKubeconfig(words: readonly string[]): readonly string[] {
  const { argv, kubeconfig } = selectKubeconfig(words);
  return kubeconfig === undefined ? argv : [`--kubeconfig=${kubeconfig}`, ...argv];
}
