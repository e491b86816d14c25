import { readFile, rm } from 'node:fs/promises';
import path from 'node:path';
import { pods } from '../../client/resources.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import { KubeletRig } from '../testing/kubelet-rig.ts';
import { cpus } from '../testing/cpus.ts';

let rig: KubeletRig;
const container = (name: string, cpu: string): Container => ({
  name,
  image: 'busybox:1',
  resources: { limits: { cpu, memory: '64Mi' }, requests: { cpu, memory: '64Mi' } },
});
/** The container's most recent cpuset. */
const cpusOf = (name: string): unknown => {
  const [newest] = rig.runtime.named(name);
  return newest?.resources?.cpuset_cpus ?? newest?.config.linux.resources.cpuset_cpus;
};
const request = (name: string, cpu: string): void => rig.run(name, { containers: [container(name, cpu)] });
const stateFile = async (): Promise<unknown> =>
  JSON.parse(await readFile(path.join(rig.directory, 'cpu_manager_state'), 'utf8'));

beforeEach(async () => {
  rig = new KubeletRig();
  rig.cpuMilli = 4000;
  rig.cpus = cpus({ cores: 4 });
  rig.settings = { cpuManagerPolicy: 'static', systemReserved: { cpu: '500m' } };
  await rig.start();
});
afterEach(async () => rig.end());

test('running containers move off CPUs that become exclusive, and move back when they are released', async () => {
  request('small', '100m');
  await rig.until('it runs', () => rig.isReady('small'));
  expect(rig.runtime.named('small')[0]?.config.linux.resources.cpuset_cpus).toBe('0-3');
  request('large', '2');
  await rig.until('it runs', () => rig.isReady('large'));
  expect(rig.runtime.named('large')[0]?.config.linux.resources.cpuset_cpus).toBe('1-2');
  expect(cpusOf('small')).toBe('0,3');
  expect(await stateFile()).toMatchObject({
    policyName: 'static',
    defaultCpuSet: '0,3',
    entries: { [rig.pod('large')?.metadata.uid ?? '']: { large: '1-2' } },
  });
  await rig.delete('large');
  await rig.until('they are free', () => cpusOf('small') === '0-3');
  expect(await stateFile()).not.toHaveProperty('entries');
});

test('a pod fails with a reason when too few CPUs are free', async () => {
  await rig.stopKubelet();
  // The kubelet is configured with more CPUs than the host has.
  rig.cpuMilli = 8000;
  rig.startKubelet();
  request('large', '4');
  await rig.until('it fails', () => rig.pod('large')?.status?.phase === 'Failed');
  expect(rig.pod('large')?.status).toMatchObject({
    reason: 'UnexpectedAdmissionError',
    message: expect.stringContaining(
      'Allocate failed due to not enough cpus available to satisfy request: requested=4, available=3, which is unexpected',
    ) as string,
  });
});

test('the exclusive CPUs of a running container cannot be resized', async () => {
  request('large', '2');
  await rig.until('it runs', () => rig.isReady('large'));
  rig.server.change(
    pods,
    'default/large',
    (pod) => ({ ...pod, spec: { ...pod.spec, containers: [container('large', '1')] } }) as Pod,
  );
  const pending = (): unknown => rig.pod('large')?.status?.conditions?.find(({ type }) => type === 'PodResizePending');
  await rig.until('it is refused', () => pending() !== undefined);
  expect(pending()).toMatchObject({
    reason: 'Infeasible',
    message: 'Resize is infeasible for Guaranteed Pods alongside CPU Manager policy "static"',
  });
  expect(rig.runtime.named('large')[0]?.config.linux.resources.cpuset_cpus).toBe('1-2');
});

test('the next kubelet keeps the CPU assignments and rejects another policy', async () => {
  request('large', '2');
  await rig.until('it runs', () => rig.isReady('large'));
  await rig.stopKubelet();
  rig.startKubelet();
  request('next', '1');
  await rig.until('it runs', () => rig.isReady('next'));
  expect([cpusOf('large'), cpusOf('next')]).toEqual(['1-2', '3']);
  await rig.stopKubelet();
  const { settings } = rig;
  for (const [other, message] of [
    [{}, 'configured policy "none" differs from state checkpoint policy "static"'],
    [{ cpuManagerPolicy: 'static' }, 'requires systemreserved.cpu + kubereserved.cpu to be greater than zero'],
    [{ reservedSystemCPUs: '7' }, 'reserved-cpus: 7 is not a subset of online-cpus: 0-3'],
  ] as const) {
    rig.settings = other;
    rig.startKubelet();
    await expect(rig.stopKubelet()).rejects.toThrow(message);
  }
  rig.settings = settings;
  rig.startKubelet();
});

test('releases the CPUs of a pod that was deleted while the kubelet was down', async () => {
  request('small', '100m');
  request('large', '2');
  await rig.until('they run', () => rig.isReady('small') && rig.isReady('large'));
  await rig.until('one moves', () => cpusOf('small') === '0,3');
  await rig.stopKubelet();
  rig.server.remove(pods, 'default/large');
  rig.settings = { ...rig.settings, cpuManagerReconcilePeriod: '1s' };
  rig.startKubelet();
  await rig.until('they are free', () => cpusOf('small') === '0-3');
});

test('memory comes from the NUMA nodes of the CPUs, also after a kubelet restart', async () => {
  await rig.stopKubelet();
  rig.cpus = cpus({ nodes: 2, cores: 2 });
  const limits = { memory: '512Mi' };
  rig.settings = {
    cpuManagerPolicy: 'static',
    reservedSystemCPUs: '0',
    memoryManagerPolicy: 'Static',
    topologyManagerPolicy: 'restricted',
    systemReserved: { memory: '924Mi' },
    evictionHard: { 'memory.available': '100Mi' },
    reservedMemory: [0, 1].map((numaNode) => ({ numaNode, limits })),
  };
  await rm(path.join(rig.directory, 'cpu_manager_state'));
  await rm(path.join(rig.directory, 'memory_manager_state'));
  rig.startKubelet();
  request('large', '2');
  await rig.until('it runs', () => rig.isReady('large'));
  expect(rig.runtime.named('large')[0]?.config.linux.resources).toMatchObject({ cpuset_cpus: '2-3', cpuset_mems: '1' });
  await rig.stopKubelet();
  rig.startKubelet();
  request('next', '1');
  await rig.until('it runs', () => rig.isReady('next'));
  expect(rig.runtime.named('next')[0]?.config.linux.resources).toMatchObject({ cpuset_cpus: '1', cpuset_mems: '0' });
});

test('a container with exclusive CPUs has no CPU quota, nor has its pod, even after a resize', async () => {
  rig.run('p', { containers: [container('pinned', '2'), container('shared', '500m')] });
  request('small', '100m');
  await rig.until('they run', () => rig.isReady('p') && rig.isReady('small'));
  const quotaOf = (name: string): unknown => rig.runtime.named(name)[0]?.config.linux.resources.cpu_quota;
  const podQuotaOf = async (name: string): Promise<number> =>
    (await rig.kubelet.parts.cgroups.read(rig.pod(name) as Pod)).cpuQuotaUs;
  expect([quotaOf('pinned'), quotaOf('shared'), quotaOf('small')]).toEqual([-1, 50_000, 10_000]);
  expect([await podQuotaOf('p'), await podQuotaOf('small')]).toEqual([0, 10_000]);

  const amounts = { cpu: '2', memory: '128Mi' };
  const larger = { ...container('pinned', '2'), resources: { limits: amounts, requests: amounts } };
  rig.server.change(
    pods,
    'default/p',
    (pod) => ({ ...pod, spec: { ...pod.spec, containers: [larger, container('shared', '500m')] } }) as Pod,
  );
  const limits = (): Readonly<Record<string, string>> | undefined =>
    rig.pod('p')?.status?.containerStatuses?.[0]?.resources?.limits;
  await rig.until('it is resized', () => limits()?.['memory'] === '128Mi');
  expect([rig.runtime.named('pinned')[0]?.resources?.cpu_quota, await podQuotaOf('p')]).toEqual([-1, 0]);
  expect(limits()).toEqual(amounts);
});
