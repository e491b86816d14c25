import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import {
  curl,
  eventually,
  isReady,
  json,
  killOne,
  kubectl,
  clusterNode,
  pods,
  readyNode,
  readyPods,
  tryKubectl,
  type PodRow,
} from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('destructive');

/** Returns the ids and restart counts of all containers, which must not change when another process is killed. */
function fingerprint(rows: readonly PodRow[]): readonly string[] {
  return rows
    .map(
      (row) =>
        `${row.metadata.name} ${row.status.containerStatuses?.map((status) => `${status.containerID} ${status.restartCount}`).join(' ')}`,
    )
    .sort();
}

describe('kill -9 each process in turn', () => {
  let before: readonly string[] = [];
  let serial = 0;
  const written = new Map<string, string>();

  beforeAll(async () => {
    await kubectl('create', 'deployment', 'steady', '--image=nginx:1.22.1', '--replicas=4');
    await kubectl('expose', 'deployment', 'steady', '--port=80');
    before = fingerprint(await readyPods('app=steady', 4));
  });

  afterAll(async () => {
    await tryKubectl(['delete', 'deployment,service', 'steady', '--ignore-not-found']);
    await tryKubectl(['delete', 'configmap', '-l', 'proof=yes']);
  });

  /** Creates objects while the process is down and remembers those that were acknowledged. */
  async function writeUntil(done: () => boolean): Promise<void> {
    while (!done()) {
      const name = `proof-${serial++}`;
      const result = await tryKubectl([
        'create',
        'configmap',
        name,
        `--from-literal=n=${serial}`,
        '--request-timeout=5s',
      ]);
      if (result.code === 0) written.set(name, String(serial));
    }
  }

  async function expectHealed(): Promise<void> {
    await eventually(
      'the API is ready',
      () => kubectl('get', '--raw', '/readyz'),
      (text) => text === 'ok',
    );
    for (const [name, value] of written)
      expect((await json<{ readonly data: { readonly n: string } }>('get', 'configmap', name)).data.n).toBe(value);
    expect(fingerprint(await readyPods('app=steady', 4))).toEqual(before);
    const probe = `heal-${serial++}`;
    await kubectl('create', 'deployment', probe, '--image=nginx:1.22.1');
    await readyPods(`app=${probe}`, 1);
    await kubectl('delete', 'deployment', probe);
    await eventually(
      'the probe is gone',
      () => pods(`app=${probe}`),
      (rows) => rows.length === 0,
    );
    const ip = (await json<{ readonly spec: { readonly clusterIP: string } }>('get', 'service', 'steady')).spec
      .clusterIP;
    await eventually(
      'the service responds',
      () => curl('w1-k8s', `http://${ip}/`),
      (answer) => answer.stdout.includes('Welcome to nginx!'),
    );
  }

  const victims = [
    ['m-k8s', '--name=etcd-0'],
    ['m-k8s', '--name=etcd-1'],
    ['m-k8s', '--name=etcd-2'],
    ['m-k8s', 'kube-apiserver --'],
    ['m-k8s', 'kube-scheduler --'],
    ['m-k8s', 'kube-controller-manager --'],
    ['w1-k8s', 'kubelet --'],
    ['w1-k8s', 'kube-proxy --config'],
    ['w1-k8s', 'node-network --'],
    ...(process.env['RUNTIME'] === 'docker' ? ['dockerd --host', 'cri-docker'] : ['containerd ']).map(
      (runtime) => ['w1-k8s', runtime] as const,
    ),
    ['m-k8s', 'kubelet --'],
  ] as const;

  test.each(victims)('%s: %s', async (node, pattern) => {
    let killed = false;
    const writing = writeUntil(() => killed);
    try {
      await killOne(node, pattern);
    } finally {
      killed = true;
      await writing;
    }
    await expectHealed();
    expect(written.size).toBeGreaterThan(0);
  });

  test('pods of a worker that is powered off are replaced elsewhere; the worker rejoins when it is powered on', async () => {
    const patch = {
      spec: {
        template: {
          spec: {
            tolerations: ['not-ready', 'unreachable'].map((name) => ({
              key: `node.kubernetes.io/${name}`,
              operator: 'Exists',
              effect: 'NoExecute',
              tolerationSeconds: 2,
            })),
          },
        },
      },
    };
    await kubectl('patch', 'deployment', 'steady', '-p', JSON.stringify(patch));
    await kubectl('rollout', 'status', 'deployment/steady', '--timeout=120s');
    await clusterNode('w2-k8s').powerOff();
    await eventually(
      'w2-k8s is NotReady',
      () => kubectl('get', 'node', 'w2-k8s'),
      (text) => text.includes('NotReady'),
      120_000,
    );
    await eventually(
      'four ready pods on w1-k8s',
      () => pods('app=steady'),
      (rows) => rows.filter((row) => isReady(row) && row.spec.nodeName === 'w1-k8s').length === 4,
      120_000,
    );
    await clusterNode('w2-k8s').powerOn();
    await readyNode('w2-k8s');
    await eventually(
      'no surplus pods',
      () => pods('app=steady'),
      (rows) => rows.length === 4 && rows.every(isReady),
      120_000,
    );
    await kubectl('scale', 'deployment', 'steady', '--replicas=8');
    const rows = await readyPods('app=steady', 8);
    expect(new Set(rows.map((row) => row.spec.nodeName)).size).toBe(2);
  });
});
