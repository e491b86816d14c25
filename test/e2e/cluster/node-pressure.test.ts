import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { parse, stringify } from 'yaml';
import { apply, eventually, json, kubectl, clusterNode, readyPods } from './cluster.ts';
import { limitsScript, readLimits } from './cgroup-limits.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
  readonly message?: string;
}
interface Row {
  readonly metadata: { readonly annotations?: Readonly<Record<string, string>> };
  readonly spec: { readonly taints?: readonly { readonly key: string }[] };
  readonly status: {
    readonly phase?: string;
    readonly reason?: string;
    readonly message?: string;
    readonly conditions: readonly Condition[];
  };
}

const node = 'w2-k8s';
const config = '/var/lib/kubelet/config.yaml';
/** The memory that pods may use in addition to their current usage. */
const spareBytes = 150 * 2 ** 20;
const conditionOf = ({ status }: Row, type: string): Condition | undefined =>
  status.conditions.find((condition) => condition.type === type);

async function shell(script: string): Promise<string> {
  const { stdout, stderr } = await clusterNode(node).exec(['bash', '-c', script]);
  return stdout + stderr;
}

const nodeIs = (what: string, condition: (row: Row) => boolean): Promise<Row> =>
  eventually(`${node} ${what}`, () => json<Row>('get', 'node', node), condition);
const isReady = (row: Row): boolean => conditionOf(row, 'Ready')?.status === 'True';

function pod(name: string, command: string): object {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { suite: 'pressure' } },
    spec: {
      nodeName: node,
      terminationGracePeriodSeconds: 1,
      containers: [
        {
          name: 'main',
          image: 'busybox',
          imagePullPolicy: 'IfNotPresent',
          command: ['sh', '-c', command],
          volumeMounts: [{ name: 'memory', mountPath: '/m' }],
        },
      ],
      volumes: [{ name: 'memory', emptyDir: { medium: 'Memory' } }],
    },
  };
}

beforeAll(async () => {
  const { memoryBytes, usedBytes } = readLimits(await shell(limitsScript('kubepods')));
  const fields = {
    evictionHard: { 'allocatableMemory.available': String(memoryBytes - usedBytes - spareBytes) },
    shutdownGracePeriod: '20s',
    shutdownGracePeriodCriticalPods: '10s',
  };
  const text = await clusterNode(node).readFile(config);
  await clusterNode(node).writeFile(`${config}.kept`, text);
  await clusterNode(node).writeFile(config, stringify({ ...(parse(text) as object), ...fields }));
  await shell('systemctl restart kubelet');
});

afterAll(async () => {
  await shell(`[ ! -e ${config}.kept ] || { mv ${config}.kept ${config}; systemctl restart kubelet; }`);
  await kubectl('delete', 'pod', '-l', 'suite=pressure', '--grace-period=0', '--force');
  await nodeIs('is as before', (row) => isReady(row) && row.spec.taints === undefined);
});

test("a pod that exhausts its node's memory is evicted, and the node admits no others for a while", async () => {
  await apply(JSON.stringify(pod('greedy', 'head -c 300000000 /dev/zero > /m/x; sleep 86400')));
  const { status } = await eventually(
    'the pod is evicted',
    () => json<Row>('get', 'pod', 'greedy'),
    (row) => row.status.phase === 'Failed',
  );
  expect(status).toMatchObject({
    reason: 'Evicted',
    message: expect.stringMatching(
      /^The node was low on resource: memory\. Threshold quantity: \w+, available: \w+\. Container main was using \w+, request is 0, has larger consumption of memory\. $/,
    ),
  });
  expect(status.conditions).toContainEqual(
    expect.objectContaining({ type: 'DisruptionTarget', status: 'True', reason: 'TerminationByKubelet' }),
  );
  const events = await json<{ readonly items: readonly Row[] }>('get', 'events', '--field-selector=reason=Evicted');
  expect(events.items.map(({ metadata }) => metadata.annotations)).toContainEqual(
    expect.objectContaining({ offending_containers: 'main', starved_resource: 'memory' }),
  );
  await nodeIs('has its condition and the taint', (row) =>
    Boolean(
      conditionOf(row, 'MemoryPressure')?.status === 'True' &&
        row.spec.taints?.some(({ key }) => key === 'node.kubernetes.io/memory-pressure'),
    ),
  );
});

test('poweroff terminates the pods first, and they run again after the next start', async () => {
  await shell('systemctl restart kubelet');
  await nodeIs('has no pressure', (row) => isReady(row) && conditionOf(row, 'MemoryPressure')?.status === 'False');
  await apply(JSON.stringify(pod('steady', 'sleep 86400')));
  await eventually(
    'the pod runs',
    () => json<Row>('get', 'pod', 'steady'),
    (row) => row.status.phase === 'Running',
  );
  // The kubelet has read its configuration, so the original can be restored for the next start.
  const off = shell(`mv ${config}.kept ${config}; poweroff`);
  await nodeIs('says that it is being switched off', (row) => {
    const ready = conditionOf(row, 'Ready');
    return ready?.status === 'False' && ready.message === 'node is shutting down';
  });
  await off;
  expect((await json<Row>('get', 'pod', 'steady')).status).toMatchObject({
    phase: 'Failed',
    reason: 'Terminated',
    message: 'Pod was terminated in response to imminent node shutdown.',
  });
  await eventually(
    'it is off',
    async () => clusterNode(node).isUp,
    (isUp) => !isUp,
  );
  await clusterNode(node).powerOn();
  await nodeIs('is ready again', isReady);
  const nodes = await json<{ readonly items: readonly unknown[] }>('get', 'nodes');
  await readyPods('k8s-app=kube-proxy', nodes.items.length, 'kube-system');
});
