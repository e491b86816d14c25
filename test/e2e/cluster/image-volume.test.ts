import { afterAll, expect, test } from '@jest/globals';
import { apply, eventually, json, kubectl, clusterNode, readyPods, tryKubectl, type PodRow } from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

function pod(name: string, reference: string, mount: string): string {
  return `apiVersion: v1
kind: Pod
metadata: {name: ${name}, labels: {run: ${name}}}
spec:
  nodeName: w1-k8s
  terminationGracePeriodSeconds: 1
  containers:
  - {name: main, image: "busybox:1.35", command: [sleep, "3600"], volumeMounts: [{name: site, ${mount}}]}
  volumes:
  - {name: site, image: {reference: "${reference}", pullPolicy: Always}}
`;
}

/** Returns the runtime's snapshots for image volumes. */
async function views(): Promise<string> {
  return (await clusterNode('w1-k8s').exec(['sh', '-c', 'ctr -n k8s.io snapshots ls | grep volume/ || true'])).stdout;
}

afterAll(async () => {
  await tryKubectl([
    'delete',
    'pod',
    'with-image',
    'with-part',
    'without-image',
    '--ignore-not-found',
    '--grace-period=1',
  ]);
});

test('a pod mounts an image, or a part of it, as a read-only volume', async () => {
  await apply(pod('with-image', 'nginx:1.22.1', 'mountPath: /site'));
  await apply(pod('with-part', 'nginx:1.22.1', 'mountPath: /page, subPath: usr/share/nginx/html'));
  await readyPods('run in (with-image,with-part)', 2);
  expect(await kubectl('exec', 'with-image', '--', 'cat', '/site/usr/share/nginx/html/index.html')).toContain(
    'Welcome to nginx!',
  );
  expect(await kubectl('exec', 'with-part', '--', 'cat', '/page/index.html')).toContain('Welcome to nginx!');
  for (const [name, file] of [
    ['with-image', '/site/new'],
    ['with-part', '/page/new'],
  ] as const) {
    const written = await tryKubectl(['exec', name, '--', 'touch', file]);
    expect(written.code).not.toBe(0);
    expect(written.stderr).toContain('Read-only file system');
  }
  expect(await kubectl('get', 'events', '--field-selector', 'involvedObject.name=with-image')).toContain(
    'Successfully pulled image "nginx:1.22.1"',
  );
  await kubectl('delete', 'pod', 'with-image', 'with-part');
  await eventually('the snapshots of the image are removed', views, (text) => text === '');
});

test('a pod whose image volume does not exist stays pending and reports the reason', async () => {
  await apply(pod('without-image', 'nginx:0.0.0', 'mountPath: /site'));
  const row = await eventually(
    'the pod waits for its image',
    () => json<PodRow>('get', 'pod', 'without-image'),
    ({ status }) => /ErrImagePull|ImagePullBackOff/.test(status.containerStatuses?.[0]?.state?.waiting?.reason ?? ''),
  );
  expect(row.status.phase).toBe('Pending');
});
