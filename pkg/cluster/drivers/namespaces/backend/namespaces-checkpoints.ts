import { advice, coxswain } from '../../../../base/advice.ts';
import { must } from '../../../../base/assert.ts';
import { AgentClient } from '../../../checkpoint/agent-client.ts';
import { agentSocket } from '../../../checkpoint/agent-protocol.ts';
import type { ClusterAgents } from '../../../checkpoint/contracts.ts';
import { controlSocket } from '../../../model/config/quick-node.ts';
import { ClusterError } from '../../../model/contracts/cluster-error.ts';
import { hostnameOfNode } from '../../../model/contracts/topology.ts';
import type { NamespaceNode } from '../namespace-node.ts';
import { finishAll } from '../../../host/in-parallel.ts';
import { poll } from '../../../host/poll.ts';
import { scriptCommand } from '../../../host/shell-script.ts';
import { pathExists } from '../../../model/state/stored-file.ts';

const agentLog = '/var/log/checkpoint-agent.log';
/** The agent's shell creates this file when the agent has exited. */
const agentExitFile = '/run/checkpoint-agent.exited';
const agentStartMs = 60_000;

interface CheckpointTarget extends Pick<ClusterAgents, 'images'> {
  readonly nodes: readonly NamespaceNode[];
}

function connectToAgent(node: NamespaceNode): Promise<AgentClient | undefined> {
  return AgentClient.connect(node.pathFromHere(agentSocket), hostnameOfNode(node));
}

async function startAgent(node: NamespaceNode): Promise<AgentClient | undefined> {
  const args = node.criSocket === undefined ? [hostnameOfNode(node)] : [hostnameOfNode(node), node.criSocket];
  await node.exec(scriptCommand('start-checkpoint-agent.sh', [agentLog, agentExitFile, ...args]));
  const outcome = await poll(
    async () => (await connectToAgent(node)) ?? pathExists(node.pathFromHere(agentExitFile)),
    agentStartMs,
  );
  return outcome instanceof AgentClient ? outcome : undefined;
}

async function openSession(node: NamespaceNode): Promise<AgentClient> {
  const name = hostnameOfNode(node);
  if (node.isPaused) throw new ClusterError('not-up', `${name} is paused`, advice`run ${coxswain('start')}`);
  // On the first node of a quick cluster, the agent is a part of the process that has the objects.
  const hasBuiltInAgent = pathExists(node.pathFromHere(controlSocket));
  const client = (await connectToAgent(node)) ?? (hasBuiltInAgent ? undefined : await startAgent(node));
  if (client !== undefined) return client;
  throw new ClusterError(
    'not-up',
    `${name} does not serve checkpoints`,
    hasBuiltInAgent ? advice`run ${coxswain('stop')} and ${coxswain('start')}` : `read ${agentLog} on it`,
  );
}

export async function withAgents<T>(
  { nodes, images }: CheckpointTarget,
  use: (agents: ClusterAgents) => Promise<T>,
): Promise<T> {
  const clients = new Map<NamespaceNode, AgentClient>();
  try {
    await finishAll(nodes.map(async (node) => clients.set(node, await openSession(node))));
    return await use({
      objects: must(nodes[0] && clients.get(nodes[0]), 'a running cluster has a node').objects,
      images,
      nodes: new Map([...clients].map(([node, client]) => [hostnameOfNode(node), client.node])),
    });
  } finally {
    for (const client of clients.values()) client.close();
  }
}
