/** Explains the docker commands that cannot act on a node. The engine would only report a missing container. */
import { findContainer, type NodeContainer } from './node-containers.ts';

const copyFiles = 'copy its files with "docker cp", or save the cluster with "coxswain save CLUSTER FILE"';
const reachHost = 'pods reach the published ports of containers at host.docker.internal';
const runOnNode = 'run the program with "docker exec NODE", or in a pod with "kubectl debug node/NODE"';

const alternatives: Readonly<Record<string, string>> = {
  rm: 'stop it with "docker stop NODE", or run "kind delete cluster --name CLUSTER"',
  update: "it has no limits and no restart policy; reserve resources with the kubelet's systemReserved",
  stats: 'run "kubectl top node NODE", which needs a metrics server',
  top: 'run "docker exec NODE ps -ef"',
  attach: 'run "docker exec -it NODE bash"',
  wait: 'poll "docker inspect --format {{.State.Running}} NODE"',
  rename: 'create a cluster with another name',
  commit: copyFiles,
  export: copyFiles,
  diff: copyFiles,
  'network connect': `it can be only on the network kind; ${reachHost}`,
  'network disconnect': 'it is only on the network kind',
  run: runOnNode,
  create: runOnNode,
};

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
  if (container === undefined || !Object.hasOwn(alternatives, command)) return undefined;
  const { name, cluster } = container;
  const advice = alternatives[command]?.replaceAll('NODE', name).replaceAll('CLUSTER', cluster.spec.kindName ?? '');
  return `"docker ${command}" does not apply to ${name}, which is a node of Coxswain and not a container: ${advice}`;
}
