/** Explains the docker commands that cannot act on a node. The engine would only report a missing container. */
import { advice, type Advice, coxswain, formatAdvice } from '../../../../pkg/base/advice.ts';
import { findContainer, type NodeContainer } from './node-containers.ts';

const copyFiles = advice`copy its files with "docker cp", or save the cluster with ${coxswain('save', 'FILE')}`;
const reachHost = 'pods reach the published ports of containers at host.docker.internal';
const runOnNode = (node: string): string =>
  `run the program with "docker exec ${node}", or in a pod with "kubectl debug node/${node}"`;

const alternatives = (node: string, kindName: string): Readonly<Record<string, Advice>> => ({
  rm: `stop it with "docker stop ${node}", or run "kind delete cluster --name ${kindName}"`,
  update: "it has no limits and no restart policy; reserve resources with the kubelet's systemReserved",
  stats: `run "kubectl top node ${node}", which needs a metrics server`,
  top: `run "docker exec ${node} ps -ef"`,
  attach: `run "docker exec -it ${node} bash"`,
  wait: `poll "docker inspect --format {{.State.Running}} ${node}"`,
  rename: 'create a cluster with another name',
  commit: copyFiles,
  export: copyFiles,
  diff: copyFiles,
  'network connect': `it can be only on the network kind; ${reachHost}`,
  'network disconnect': 'it is only on the network kind',
  run: runOnNode(node),
  create: runOnNode(node),
});

/** In `docker run`, a node can only be the value of a flag such as --network=container:NODE. */
function mentionedNames(command: string, words: readonly string[]): readonly string[] {
  if (command !== 'run' && command !== 'create') return words;
  return words.flatMap((word) => /^(?:--[a-z]+=)?container:(.+)$/.exec(word)?.[1] ?? []);
}

/** Returns the error for a command that names a node, unless the engine can run it. */
export function unsupportedCommandError(
  command: string,
  words: readonly string[],
  containers: readonly NodeContainer[],
): string | undefined {
  const [container] = mentionedNames(command, words).flatMap((word) => findContainer(containers, word) ?? []);
  if (container === undefined) return undefined;
  const { name, cluster } = container;
  const byCommand = new Map(Object.entries(alternatives(name, cluster.spec.kindName ?? '')));
  const alternative = byCommand.get(command);
  if (alternative === undefined) return undefined;
  const fix = formatAdvice(alternative, { cluster: { stateDirectory: cluster.stateDirectory } });
  return `"docker ${command}" does not apply to ${name}, which is a node of Coxswain and not a container: ${fix}`;
}
