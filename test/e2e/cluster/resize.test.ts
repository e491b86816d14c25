import { afterAll, describe, expect, test } from '@jest/globals';
import { apply, eventually, json, killOne, kubectl, clusterNode, tryKubectl } from './cluster.ts';
import { type CgroupLimits, limitsScript, readLimits } from './cgroup-limits.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

type List = Readonly<Partial<Record<'cpu' | 'memory', string>>>;
interface Resources {
  readonly requests?: List;
  readonly limits?: List;
}
interface Status {
  readonly name: string;
  readonly restartCount: number;
  readonly resources?: Resources;
  readonly allocatedResources?: List;
}
interface Row {
  readonly metadata: { readonly generation: number; readonly uid: string };
  readonly status: {
    readonly conditions: readonly {
      readonly type: string;
      readonly status: string;
      readonly reason?: string;
      readonly message?: string;
      readonly observedGeneration?: number;
    }[];
    readonly containerStatuses: readonly Status[];
    readonly initContainerStatuses?: readonly Status[];
    readonly resources?: Resources;
  };
}
type Sizes = Readonly<Record<string, Resources>>;

const nodeName = 'w1-k8s';
const label = 'suite=resize';
const same = (cpu: string, memory: string): Resources => ({ requests: { cpu, memory }, limits: { cpu, memory } });
const sized = (requests: List, limits: List): Resources => ({ requests, limits });

async function create(
  name: string,
  sizes: Sizes,
  more: { readonly spec?: object; readonly container?: object } = {},
): Promise<void> {
  const containers = Object.entries(sizes).map(([container, resources]) => ({
    name: container,
    image: 'busybox',
    imagePullPolicy: 'IfNotPresent',
    command: ['sleep', '86400'],
    resources,
    ...more.container,
  }));
  const spec = {
    nodeName,
    terminationGracePeriodSeconds: 0,
    automountServiceAccountToken: false,
    containers,
    ...more.spec,
  };
  await apply(JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name, labels: { suite: 'resize' } }, spec }));
  await settled(name, sizes);
}

const patch = (name: string, spec: object): Promise<string> =>
  kubectl('patch', 'pod', name, '--subresource=resize', '--patch', JSON.stringify({ spec }));
const containersOf = (sizes: Sizes): object => ({
  containers: Object.entries(sizes).map(([name, resources]) => ({ name, resources })),
});
const resizing = ({ status }: Row): Row['status']['conditions'] =>
  status.conditions.filter(({ type }) => type.startsWith('PodResize'));

/**
 * Waits like upstream's test suite: every container reports these resources, no condition about a resize is left, and
 * the pod is ready.
 */
function settled(name: string, sizes: Sizes): Promise<Row> {
  return eventually(
    `${name} has its resources`,
    () => json<Row>('get', 'pod', name),
    (row) =>
      resizing(row).length === 0 &&
      row.status.conditions.some(({ type, status }) => type === 'Ready' && status === 'True') &&
      row.status.containerStatuses.every(
        (status) => JSON.stringify(sorted(status.resources)) === JSON.stringify(sorted(sizes[status.name])),
      ),
    150_000,
  );
}

function sorted(resources: Resources = {}): object {
  return (['limits', 'requests'] as const).map((part) => Object.entries(resources[part] ?? {}).sort());
}

const milli = (text = '0'): number => (text.endsWith('m') ? Number(text.slice(0, -1)) : Number(text) * 1000);

const limitsOf = async (pod: string, container: string): Promise<CgroupLimits> =>
  readLimits(await kubectl('exec', pod, '-c', container, '--', 'sh', '-c', limitsScript()));

/** Checks the limits that the kernel enforces for each container, read inside the container. */
async function expectHeld(name: string, sizes: Sizes): Promise<void> {
  for (const [container, { requests, limits }] of Object.entries(sizes)) {
    const held = await limitsOf(name, container);
    const expected = {
      memoryBytes: limits?.memory === undefined ? held.memoryBytes : parseInt(limits.memory, 10) * 2 ** 20,
      cpuQuota: limits?.cpu === undefined ? -1 : milli(limits.cpu) * 100,
    };
    const shares = Math.max(2, Math.floor((milli(requests?.cpu) * 1024) / 1000));
    expect({ container, ...held }).toMatchObject({ container, ...expected });
    expect([container, shares, held.weighs(shares)]).toEqual([container, shares, true]);
  }
}

async function resize(name: string, sizes: Sizes): Promise<Row> {
  await patch(name, containersOf(sizes));
  const row = await settled(name, sizes);
  await expectHeld(name, sizes);
  return row;
}

afterAll(async () => {
  await kubectl('delete', 'pod', '-l', label, '--grace-period=0', '--force');
});

describe('in-place resize of running pods', () => {
  test('guaranteed pod with three containers: net increase, net decrease, mixed changes, and back with kubectl replace', async () => {
    const original = { c1: same('20m', '20Mi'), c2: same('22m', '22Mi'), c3: same('24m', '24Mi') };
    await create('guaranteed', original);
    await resize('guaranteed', { c1: same('25m', '25Mi'), c2: same('27m', '27Mi'), c3: same('19m', '19Mi') });
    await resize('guaranteed', { c1: same('30m', '30Mi'), c2: same('17m', '17Mi'), c3: same('15m', '15Mi') });
    await resize('guaranteed', { c1: same('35m', '30Mi'), c2: same('15m', '27Mi'), c3: same('29m', '29Mi') });
    const whole = await json<{ spec: { containers: { name: string; resources: Resources }[] } }>(
      'get',
      'pod',
      'guaranteed',
    );
    for (const container of whole.spec.containers) container.resources = original[container.name as 'c1'];
    const replaced = await tryKubectl(
      ['replace', '--raw', '/api/v1/namespaces/default/pods/guaranteed/resize', '-f', '-'],
      JSON.stringify(whole),
    );
    expect(replaced.stderr).toBe('');
    const { status } = await settled('guaranteed', original);
    await expectHeld('guaranteed', original);
    expect(status.containerStatuses.map(({ restartCount }) => restartCount)).toEqual([0, 0, 0]);
    expect(status.resources).toEqual(same('66m', '66Mi'));
  });

  test('burstable pod with six containers: increase, decrease, mixed changes, and new requests and limits', async () => {
    await create('burstable', {
      c1: sized({ cpu: '20m', memory: '20Mi' }, { cpu: '30m', memory: '30Mi' }),
      c2: sized({ cpu: '20m', memory: '20Mi' }, { cpu: '30m', memory: '30Mi' }),
      c3: sized({ cpu: '20m', memory: '20Mi' }, { cpu: '30m', memory: '30Mi' }),
      c4: { requests: { cpu: '20m' } },
      c5: { requests: { memory: '20Mi' } },
      c6: {},
    });
    const { status } = await resize('burstable', {
      c1: sized({ cpu: '25m', memory: '25Mi' }, { cpu: '35m', memory: '35Mi' }),
      c2: sized({ cpu: '15m', memory: '15Mi' }, { cpu: '25m', memory: '25Mi' }),
      c3: sized({ cpu: '25m', memory: '15Mi' }, { cpu: '25m', memory: '35Mi' }),
      c4: sized({ cpu: '25m', memory: '20Mi' }, { cpu: '35m', memory: '30Mi' }),
      c5: sized({ cpu: '20m', memory: '25Mi' }, { memory: '30Mi' }),
      c6: sized({ cpu: '20m', memory: '20Mi' }, { cpu: '30m', memory: '30Mi' }),
    });
    expect(status.containerStatuses.map(({ restartCount }) => restartCount)).toEqual([0, 0, 0, 0, 0, 0]);
  });

  test('a container restarts only for resources whose resize policy is RestartContainer', async () => {
    const resizePolicy = [
      { resourceName: 'cpu', restartPolicy: 'NotRequired' },
      { resourceName: 'memory', restartPolicy: 'RestartContainer' },
    ];
    await create('restarts', { main: same('20m', '20Mi') }, { container: { resizePolicy } });
    expect((await resize('restarts', { main: same('40m', '20Mi') })).status.containerStatuses[0]?.restartCount).toBe(0);
    expect((await resize('restarts', { main: same('40m', '30Mi') })).status.containerStatuses[0]?.restartCount).toBe(1);
  });

  test('pod-level resources and sidecars; containers without limits are limited by the pod', async () => {
    const side = {
      name: 'side',
      image: 'busybox',
      imagePullPolicy: 'IfNotPresent',
      command: ['sleep', '86400'],
      restartPolicy: 'Always',
      resources: same('10m', '16Mi'),
    };
    await create(
      'whole',
      { main: {} },
      {
        spec: {
          resources: sized({ cpu: '50m', memory: '50Mi' }, { cpu: '100m', memory: '100Mi' }),
          initContainers: [side],
        },
      },
    );
    await patch('whole', {
      resources: sized({ cpu: '60m' }, { cpu: '200m', memory: '150Mi' }),
      initContainers: [{ name: 'side', resources: same('20m', '20Mi') }],
    });
    const row = await eventually(
      'the pod is resized',
      () => json<Row>('get', 'pod', 'whole'),
      (now) => resizing(now).length === 0 && now.status.resources?.limits?.cpu === '200m',
    );
    expect(row.status.initContainerStatuses?.[0]?.resources).toEqual(same('20m', '20Mi'));
    await expectHeld('whole', { side: same('20m', '20Mi') });
    const expected = { memoryBytes: 150 * 2 ** 20, cpuQuota: 20_000 };
    expect(await limitsOf('whole', 'main')).toMatchObject(expected);
    const script = limitsScript(`kubepods/burstable/pod${row.metadata.uid}`);
    const { stdout } = await clusterNode(nodeName).exec(['sh', '-c', script]);
    expect(readLimits(stdout)).toMatchObject(expected);
  });

  test('a memory limit below the current usage is not applied, and a condition reports the reason', async () => {
    const command = ['sh', '-c', 'head -c 30000000 /dev/zero > /dev/shm/x; sleep 86400'];
    await create('full', { main: same('20m', '60Mi') }, { container: { command } });
    await eventually(
      'memory is in use',
      () => limitsOf('full', 'main'),
      ({ usedBytes }) => usedBytes > 30_000_000,
    );
    await patch('full', containersOf({ main: same('20m', '20Mi') }));
    const row = await eventually(
      'the resize fails',
      () => json<Row>('get', 'pod', 'full'),
      (now) => resizing(now).some(({ reason }) => reason === 'Error'),
    );
    expect(resizing(row)[0]).toMatchObject({
      type: 'PodResizeInProgress',
      observedGeneration: 2,
      message: expect.stringContaining('cannot decrease memory limits'),
    });
    expect(row.status.containerStatuses[0]).toMatchObject({
      allocatedResources: { memory: '20Mi' },
      resources: { limits: { memory: '60Mi' } },
      restartCount: 0,
    });
    await resize('full', { main: same('20m', '60Mi') });
  });

  test('a resize that does not fit is deferred, also across a restart of the kubelet; one that can never fit is rejected', async () => {
    const { status } = await json<{ readonly status: { readonly allocatable: { readonly cpu: string } } }>(
      'get',
      'node',
      nodeName,
    );
    // The number is odd, so that it is always written in millicores.
    const share = (part: number): Resources => same(`${Math.floor(milli(status.allocatable.cpu) * part) | 1}m`, '20Mi');
    await create('other', { main: share(0.4) });
    await create('waits', { main: same('20m', '20Mi') });
    await patch('waits', containersOf({ main: share(0.7) }));
    const row = await eventually(
      'the resize is deferred',
      () => json<Row>('get', 'pod', 'waits'),
      (now) => resizing(now).length > 0,
    );
    expect(resizing(row)).toMatchObject([
      {
        type: 'PodResizePending',
        reason: 'Deferred',
        observedGeneration: 2,
        message: expect.stringContaining("Node didn't have enough resource: cpu"),
      },
    ]);
    await killOne(nodeName, 'kubelet --');
    await eventually(
      'the restarted kubelet is ready and has changed nothing',
      () => expectHeld('waits', { main: same('20m', '20Mi') }),
      () => true,
    );
    await kubectl('delete', 'pod', 'other', '--grace-period=1');
    await settled('waits', { main: share(0.7) });
    await expectHeld('waits', { main: share(0.7) });
    await expect(patch('waits', containersOf({ main: share(2) }))).rejects.toThrow(
      "node didn't have enough allocatable resources: cpu",
    );
    const reasons = async (): Promise<string> => {
      const all = await kubectl(
        'get',
        'events',
        '--field-selector=involvedObject.name=waits',
        '-o',
        'jsonpath={.items[*].reason}',
      );
      return all
        .split(' ')
        .filter((reason) => reason.startsWith('Resize'))
        .sort()
        .join();
    };
    await eventually(
      'one event for each step',
      reasons,
      (text) => text === 'ResizeCompleted,ResizeDeferred,ResizeStarted',
    );
  });
});
