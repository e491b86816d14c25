import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Node, Pod } from '../../../pkg/generated/types/core-v1.ts';
import { fetched, run, startProcesses, type Server } from './server.ts';
import { until as poll } from '../../../pkg/base/testing/until.ts';

const kubectl = fetched('kubectl');
const programs = {
  'kube-controller-manager': process.env['KUBE_CONTROLLER_MANAGER_BIN'] ?? fetched('kube-controller-manager'),
  'kube-scheduler': process.env['KUBE_SCHEDULER_BIN'] ?? fetched('kube-scheduler'),
};
const { 'kube-controller-manager': controllerManager, 'kube-scheduler': scheduler } = programs;
const areThere = kubectl !== undefined && controllerManager !== undefined && scheduler !== undefined;

let server: Server | undefined;
afterAll(async () => server?.stop());

async function send(line: string, input?: object): Promise<string> {
  const args = ['--kubeconfig', server?.kubeconfig ?? '', ...line.split(' ')];
  const { code, stdout, stderr } = await run(kubectl ?? '', args, { input: JSON.stringify(input) });
  expect({ line, code, stderr }).toEqual({ line, code: 0, stderr: '' });
  return stdout;
}

/** Reports a healthy status for a node or pod, as its kubelet would. */
async function report(kind: 'node' | 'pod', name: string, status: Node['status'] | Pod['status']): Promise<void> {
  const now = new Date().toISOString();
  const ready = { type: 'Ready', status: 'True', reason: 'Test', message: '', lastTransitionTime: now };
  const conditions = [kind === 'node' ? { ...ready, lastHeartbeatTime: now } : ready];
  await send(`patch ${kind} ${name} --subresource=status -p ${JSON.stringify({ status: { ...status, conditions } })}`);
}

const podsOf = async (): Promise<readonly string[]> =>
  (await send('get pods -l app=web --field-selector spec.nodeName=w1 -o name')).split('\n').filter(Boolean);

async function until<T>(what: string, read: () => Promise<T>, isSo: (value: T) => boolean): Promise<T> {
  const probe = async () => {
    const value = await read();
    return isSo(value) && { value };
  };
  return (await poll(what, probe, { intervalMs: 200 })).value;
}

// Upstream's controllers and scheduler exercise all of client-go: informers, typed and dynamic clients, protobuf,
// leader election, events and patches.
(areThere ? test : test.skip)("Kubernetes' own controller manager and scheduler work here", async () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'coxswain-client-go-'));
  server = await startProcesses(directory, '1.36', programs as Readonly<Record<keyof typeof programs, string>>);
  const capacity = { cpu: '4', memory: '8Gi', pods: '110' };
  await send('create -f -', { apiVersion: 'v1', kind: 'Node', metadata: { name: 'w1' } });
  await report('node', 'w1', { capacity, allocatable: capacity });

  await send('create deployment web --image=nginx --replicas=3');
  const pods = await until('three pods have a node', podsOf, ({ length }) => length === 3);
  for (const name of pods) await report('pod', name.replace('pod/', ''), { phase: 'Running' });
  expect(await send('rollout status deployment web --timeout=30s')).toContain('successfully rolled out');
  const holders = await send('-n kube-system get leases -o name');
  for (const name of Object.keys(programs)) expect(holders).toContain(`/${name}\n`);
  expect(await send('get events -o custom-columns=:.reason')).toMatch(/Scheduled\n[^]*SuccessfulCreate\n/);

  // Exercises the garbage collector and the namespace controller, which finds all kinds through discovery.
  await send('delete deployment web');
  await until(
    'the replica set went too',
    () => send('get replicasets -o name'),
    (names) => names === '',
  );
  await send('create namespace short');
  await send('-n short create configmap a --from-literal=k=v');
  await send('delete namespace short --timeout=60s');

  const failures = Object.keys(programs).flatMap((name) =>
    readFileSync(path.join(directory, `${name}.log`), 'utf8')
      .split('\n')
      .filter((line) => /^[EF]\d/.test(line) && /reflector|decod|unmarshal|panic|watch of/i.test(line)),
  );
  expect(failures).toEqual([]);
});
