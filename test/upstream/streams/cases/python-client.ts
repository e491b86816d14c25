import path from 'node:path';
import { mustRun } from '../../../../pkg/cluster/host/run-command.ts';
import { type Answer, bodyAnswer, type Case, type Cluster } from './case.ts';
import { callName, clientCalls, execCalls, withNodeName } from './client-calls.ts';

/** Debian's package python3-kubernetes is installed for this interpreter. */
export const python = process.env['PYTHON'] ?? '/usr/bin/python3';

const calls = [...clientCalls, ...execCalls];
/** The client takes a second to load, so one process makes all calls. */
const batches = new WeakMap<Cluster, Promise<readonly Answer[]>>();

async function makeCalls({ kubeconfig, nodeName }: Cluster): Promise<readonly Answer[]> {
  const input = JSON.stringify(calls.map((call) => withNodeName(call, nodeName)));
  const output = await mustRun(python, [path.join(import.meta.dirname, 'python_client.py'), kubeconfig], { input });
  const results = JSON.parse(output) as readonly { readonly body?: string }[];
  return results.map(({ body, ...result }) => (body === undefined ? result : { ...result, ...bodyAnswer(body) }));
}

export const pythonCases: readonly Case[] = calls.map((call, index) => ({
  name: callName(call),
  run: async (cluster) => {
    const batch = batches.get(cluster) ?? makeCalls(cluster);
    batches.set(cluster, batch);
    return (await batch)[index] ?? {};
  },
}));
