import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { until } from '../../../pkg/base/testing/until.ts';
import { KeyedMutex } from '../../../pkg/kubelet/contracts/keyed-mutex.ts';
import { cannotRollBack, type NodeCalls } from '../../../pkg/cluster/checkpoint/contracts.ts';
import { AgentClient } from '../../../pkg/cluster/checkpoint/agent-client.ts';
import { agentServer } from '../../../pkg/node/checkpoint/agent/agent-server.ts';

const directory = mkdtempSync(path.join(tmpdir(), 'agent-'));
const socket = path.join(directory, 'private/agent.sock');
const stop = new AbortController();
const calls: string[] = [];
let finishPause: () => void;
let serving: Promise<void>;

const connect = () => until('the agent listens', () => AgentClient.connect(socket, 'm-k8s'));

beforeAll(() => {
  const node: Partial<NodeCalls> = {
    async pausePods(uids) {
      calls.push(`pausing ${uids.join()}`);
      await new Promise<void>((resolve) => (finishPause = resolve));
      calls.push('paused');
    },
    end: async () => void calls.push('resumed'),
    listeningPorts: async () => ({ web: [80] }),
  };
  const turns = new KeyedMutex();
  serving = agentServer(socket, {
    node: () => node as NodeCalls,
    objects: () => Promise.reject(cannotRollBack('etcd is down', 'start it')),
    inTurn: (session) => turns.take('session', session),
  }).run(stop.signal);
});

afterAll(async () => {
  stop.abort();
  await serving;
  rmSync(directory, { recursive: true });
});

test('an interrupted session finishes its call and resumes the node before the next one begins', async () => {
  const interrupted = await connect();
  const pausing = interrupted.node.pausePods(['web']);
  await until('the call arrives', () => calls.length > 0);
  interrupted.close();
  await expect(pausing).rejects.toThrow('the connection to m-k8s has closed');
  (await connect()).close();
  const next = await connect();
  const ports = next.node.listeningPorts();
  finishPause();
  expect(await ports).toEqual({ web: [80] });
  expect(calls.slice(0, 3)).toEqual(['pausing web', 'paused', 'resumed']);
  next.close();
});

test('an error keeps its fix, and only the owner can reach the socket', async () => {
  const client = await connect();
  const error = { message: 'cannot roll back, because etcd is down', fix: 'start it' };
  await expect(client.objects.capture()).rejects.toMatchObject(error);
  expect(statSync(path.dirname(socket)).mode & 0o777).toBe(0o700);
  client.close();
});
