import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import { settingsFrom } from '../settings/config.ts';
import { containerResources } from '../pod/resources.ts';
import { hugePages, type HostInfo } from '../host/host-info.ts';
import { nodeResources } from './node-status.ts';

const hostInfo = { cpuMilli: 4000, memoryBytes: 2 ** 33, diskBytes: 2 ** 37, info: {} } as HostInfo;

test('allocatable excludes reservations and hard eviction thresholds', () => {
  const settings = settingsFrom(
    {
      kubeReserved: { cpu: '500m', memory: '1Gi', 'ephemeral-storage': '8Gi' },
      evictionHard: { 'memory.available': '12.5%', 'nodefs.available': '25%' },
    },
    defaultKubernetesVersion,
  );
  expect(nodeResources(settings, hostInfo).allocatable).toMatchObject({
    cpu: '3500m',
    memory: `${6 * 2 ** 20}Ki`,
    'ephemeral-storage': String(2 ** 37 - 2 ** 35 - 2 ** 33),
  });
  expect(nodeResources(settingsFrom({}, defaultKubernetesVersion), hostInfo).allocatable['memory']).toBe(
    `${2 ** 23 - 100 * 1024}Ki`,
  );
});

test('huge pages are reported as a resource and subtracted from memory', () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'pages-'));
  for (const [name, count] of Object.entries({ 'hugepages-2048kB': 512, 'hugepages-1048576kB': 0 })) {
    mkdirSync(path.join(directory, name));
    writeFileSync(path.join(directory, name, 'nr_hugepages'), `${count}\n`);
  }
  const pages = hugePages(directory);
  rmSync(directory, { recursive: true });
  const settings = settingsFrom({ evictionHard: {} }, defaultKubernetesVersion);
  const { capacity, allocatable } = nodeResources(settings, { ...hostInfo, hugePages: pages });
  expect([capacity['hugepages-2Mi'], capacity['hugepages-1Gi']]).toEqual(['1Gi', '0']);
  expect([capacity['memory'], allocatable['memory']]).toEqual([`${8 * 2 ** 20}Ki`, `${7 * 2 ** 20}Ki`]);

  const rules = { memoryCapacityBytes: 2 ** 33, cpuQuota: true, oomGroup: false, hugePageSizes: [...pages.keys()] };
  const limits = (resources: object): unknown => {
    const container = { name: 'c', image: 'x', resources };
    return containerResources({ spec: { containers: [container] }, metadata: {} } as never, container, rules)
      .hugepage_limits;
  };
  expect(limits({ limits: { 'hugepages-2Mi': '64Mi' } })).toEqual([{ page_size: '2MB', limit: 2 ** 26 }]);
  expect(limits({})).toEqual([{ page_size: '2MB', limit: 0 }]);
});

test.each([
  [{ podsPerCore: 10 }, '40'],
  [{ podsPerCore: 10, maxPods: 20 }, '20'],
  [{ podsPerCore: 0 }, '110'],
])('%j: pod capacity is %s', (source, pods) =>
  expect(nodeResources(settingsFrom(source, defaultKubernetesVersion), hostInfo).capacity['pods']).toBe(pods),
);
