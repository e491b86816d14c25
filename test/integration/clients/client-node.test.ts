import {
  AppsV1Api,
  BatchV1Api,
  CoreV1Api,
  KubeConfig,
  KubernetesObjectApi,
  makeInformer,
  PatchStrategy,
  Watch,
  type V1ConfigMap,
  type V1Deployment,
} from '@kubernetes/client-node';
import { startServer, type Server } from './server.ts';

let server: Server;
const config = new KubeConfig();
beforeAll(async () => {
  server = await startServer();
  config.loadFromFile(server.kubeconfig);
});
afterAll(async () => {
  await server.stop();
});

describe('@kubernetes/client-node', () => {
  test('create, read, replace, patch, list with selectors and limit, delete', async () => {
    const core = config.makeApiClient(CoreV1Api);
    for (const name of ['a', 'b', 'c'])
      await core.createNamespacedConfigMap({
        namespace: 'default',
        body: { metadata: { name, labels: { set: 'one' } }, data: { name } },
      });
    const a = await core.readNamespacedConfigMap({ namespace: 'default', name: 'a' });
    expect(a.metadata?.creationTimestamp).toBeInstanceOf(Date);
    await core.replaceNamespacedConfigMap({ namespace: 'default', name: 'a', body: { ...a, data: { name: 'A' } } });
    const patch = [{ op: 'add', path: '/data/more', value: 'B' }];
    const patched = await core.patchNamespacedConfigMap({ namespace: 'default', name: 'a', body: patch });
    expect(patched.data).toEqual({ name: 'A', more: 'B' });
    await expect(
      core.replaceNamespacedConfigMap({ namespace: 'default', name: 'a', body: { ...a, data: { name: 'stale' } } }),
    ).rejects.toMatchObject({ code: 409 });
    const first = await core.listNamespacedConfigMap({ namespace: 'default', labelSelector: 'set=one', limit: 2 });
    expect(first.items.map((item) => item.metadata?.name)).toEqual(['a', 'b']);
    const rest = await core.listNamespacedConfigMap({
      namespace: 'default',
      labelSelector: 'set=one',
      limit: 2,
      _continue: first.metadata?._continue ?? '',
    });
    expect(rest.items.map((item) => item.data)).toEqual([{ name: 'c' }]);
    await core.deleteNamespacedConfigMap({ namespace: 'default', name: 'a' });
    await expect(core.readNamespacedConfigMap({ namespace: 'default', name: 'a' })).rejects.toMatchObject({
      code: 404,
    });
  });

  test('objects of any kind, with server-side apply', async () => {
    const objects = KubernetesObjectApi.makeApiClient(config);
    const job = {
      apiVersion: 'batch/v1',
      kind: 'Job',
      metadata: { name: 'once', namespace: 'default' },
      spec: { template: { spec: { restartPolicy: 'Never', containers: [{ name: 'c', image: 'busybox' }] } } },
    };
    const apply = (fieldManager: string, parallelism: number, force = false) =>
      objects.patch(
        { ...job, spec: { ...job.spec, parallelism, completions: 1 } },
        undefined,
        undefined,
        fieldManager,
        force,
        PatchStrategy.ServerSideApply,
      );
    const created = await apply('first', 1);
    expect(created.metadata).toMatchObject({ managedFields: [{ manager: 'first', operation: 'Apply' }] });
    await expect(apply('second', 2)).rejects.toMatchObject({ code: 409 });
    expect((await apply('second', 2, true)).spec.parallelism).toBe(2);
    expect(
      (await config.makeApiClient(BatchV1Api).readNamespacedJob({ namespace: 'default', name: 'once' })).spec
        ?.backoffLimit,
    ).toBe(6);
    await objects.delete(job, undefined, undefined, undefined, undefined, 'Background');
    await expect(objects.read(job)).rejects.toMatchObject({ code: 404 });
  });

  test('an informer observes all changes; a watch resumes from a resourceVersion', async () => {
    const core = config.makeApiClient(CoreV1Api);
    const seen: string[] = [];
    const informer = makeInformer<V1ConfigMap>(config, '/api/v1/namespaces/kube-public/configmaps', () =>
      core.listNamespacedConfigMap({ namespace: 'kube-public' }),
    );
    const reached = (count: number): Promise<void> =>
      new Promise((resolve) => {
        const look = (): void => {
          if (seen.filter((line) => line.endsWith(' watched')).length >= count) resolve();
          else setTimeout(look, 20);
        };
        look();
      });
    for (const verb of ['add', 'update', 'delete'] as const)
      informer.on(verb, (object) => {
        seen.push(`${verb} ${object.metadata?.name ?? ''}`);
      });
    await informer.start();
    const made = await core.createNamespacedConfigMap({
      namespace: 'kube-public',
      body: { metadata: { name: 'watched' } },
    });
    await reached(1);
    await core.replaceNamespacedConfigMap({
      namespace: 'kube-public',
      name: 'watched',
      body: { ...made, data: { x: 'y' } },
    });
    await reached(2);
    await core.deleteNamespacedConfigMap({ namespace: 'kube-public', name: 'watched' });
    await reached(3);
    await informer.stop();
    expect(seen.filter((line) => line.endsWith(' watched'))).toEqual([
      'add watched',
      'update watched',
      'delete watched',
    ]);
    const events: string[] = [];
    await new Promise<void>((resolve, reject) => {
      new Watch(config)
        .watch(
          '/api/v1/namespaces/kube-public/configmaps',
          {
            resourceVersion: made.metadata?.resourceVersion ?? '',
            fieldSelector: 'metadata.name=watched',
            timeoutSeconds: 1,
          },
          (phase) => {
            events.push(phase);
          },
          (err: unknown) => {
            // When the server closes a watch normally, there is no error.
            if (err === null || err === undefined) resolve();
            else reject(err instanceof Error ? err : new Error(String(err)));
          },
        )
        .catch(reject);
    });
    expect(events).toEqual(['MODIFIED', 'DELETED']);
  });

  test('a deployment creates a replica set and pods', async () => {
    const apps = config.makeApiClient(AppsV1Api);
    const body: V1Deployment = {
      metadata: { name: 'd' },
      spec: {
        replicas: 2,
        selector: { matchLabels: { app: 'd' } },
        template: { metadata: { labels: { app: 'd' } }, spec: { containers: [{ name: 'c', image: 'nginx' }] } },
      },
    };
    await apps.createNamespacedDeployment({ namespace: 'default', body });
    const core = config.makeApiClient(CoreV1Api);
    for (;;) {
      const { items } = await core.listNamespacedPod({
        namespace: 'default',
        labelSelector: 'app=d',
        fieldSelector: 'status.phase!=Failed',
      });
      if (items.length === 2) break;
      await new Promise((resolve) => {
        setTimeout(resolve, 50);
      });
    }
    await apps.deleteNamespacedDeployment({ namespace: 'default', name: 'd', propagationPolicy: 'Foreground' });
  });
});
