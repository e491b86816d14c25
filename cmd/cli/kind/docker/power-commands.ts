/** `docker stop`, `kill`, `start`, `restart`, `pause` and `unpause` for nodes. */
import { OptionError } from '../../../../pkg/base/option-error.ts';
import type { LocalCluster } from '../../../../pkg/cluster/cluster.ts';
import {
  setNodePaused,
  powerOnNodes,
  powerOffNodes,
  type NodeStop,
} from '../../../../pkg/cluster/operations/node-power.ts';
import { Session } from '../../session.ts';
import { kindClusters } from '../clusters.ts';
import { printToStdout, refuse, type DockerCall, type DockerHandler } from './docker-call.ts';
import { joinKindNetwork } from './network.ts';
import { findContainer, type NodeContainer } from './node-containers.ts';

/** Acts on some nodes of one cluster. Returns Docker's error if their state does not allow that. */
type PowerAction = (
  cluster: LocalCluster,
  targets: readonly NodeContainer[],
  call: DockerCall,
) => Promise<string | void>;

const defaultStopSeconds = '10';

const namesOf = (targets: readonly NodeContainer[]): readonly string[] => targets.map(({ node }) => node.name);

/** For Docker, -1 means no limit. */
function nodeStopOf({ line, bundle }: DockerCall): NodeStop {
  const seconds = line.text('timeout') ?? line.text('time') ?? defaultStopSeconds;
  if (!/^(-1|\d{1,6})$/.test(seconds)) throw new OptionError(`--timeout: "${seconds}" is not a number of seconds`);
  if (isKill(line.text('signal') ?? 'TERM')) return { bundle, graceMs: 0 };
  return { bundle, graceMs: seconds === '-1' ? Infinity : Number(seconds) * 1000 };
}

const isKill = (signal: string): boolean => /^((SIG)?KILL|9)$/i.test(signal);

async function start(cluster: LocalCluster, targets: readonly NodeContainer[], call: DockerCall, stop?: NodeStop) {
  if (await powerOnNodes(cluster, namesOf(targets), stop)) return;
  const name = cluster.spec.kindName ?? '';
  // This takes a while, so it shows its progress.
  const session = new Session('stderr');
  await kindClusters(session).clusters.start(name);
  await joinKindNetwork(call.engine, [name], session);
}

function changePause(isPaused: boolean): PowerAction {
  return async (cluster, targets) => {
    const { nodes } = await cluster.status();
    for (const target of targets) {
      const node = nodes.find(({ name }) => name === target.node.name);
      if (node?.isUp !== true) return `container ${target.name} is not running`;
      if ((node.isPaused === true) === isPaused)
        return `container ${target.name} is ${isPaused ? 'already' : 'not'} paused`;
      await setNodePaused(cluster, node, isPaused);
    }
    return undefined;
  };
}

/** Like Docker, the handler prints each name that it has acted on. Other containers are left to the engine. */
function powerHandler(action: PowerAction): DockerHandler {
  return async (call) => {
    const { argv, line, engine, containers } = call;
    const targets = new Map<string, NodeContainer>();
    for (const word of line.args) {
      const container = findContainer(containers, word);
      if (container !== undefined) targets.set(word, container);
    }
    if (targets.size === 0) return undefined;
    let exitCode = 0;
    for (const cluster of new Set([...targets.values()].map((target) => target.cluster))) {
      const ofCluster = [...targets].filter(([, target]) => target.cluster === cluster);
      const refusal = await action(cluster, [...new Map(ofCluster).values()], call);
      if (typeof refusal === 'string') exitCode = refuse(refusal);
      else printToStdout(ofCluster.map(([word]) => word));
    }
    if (line.args.every((word) => targets.has(word))) return exitCode;
    return (await engine.attach(argv.filter((word) => !targets.has(word)))) || exitCode;
  };
}

export const powerHandlers = {
  stop: powerHandler((cluster, targets, call) => powerOffNodes(cluster, namesOf(targets), nodeStopOf(call))),
  kill: powerHandler(async (cluster, targets, { line, bundle }) => {
    if (!isKill(line.text('signal') ?? 'KILL')) return 'Coxswain can send only the signal KILL to a node';
    return powerOffNodes(cluster, namesOf(targets), { bundle, graceMs: 0 });
  }),
  start: powerHandler(start),
  restart: powerHandler((cluster, targets, call) => start(cluster, targets, call, nodeStopOf(call))),
  pause: powerHandler(changePause(true)),
  unpause: powerHandler(changePause(false)),
};
