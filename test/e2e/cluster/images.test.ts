import { afterAll, expect, test } from '@jest/globals';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { eventually, json, kubectl, readyPods, tryKubectl, type PodRow } from './cluster.ts';
import { loadImage } from './load-image.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

const folder = temporaryDirectory('images-');

afterAll(async () => {
  await tryKubectl(['delete', 'pod', 'absent', 'old', 'new', 'names', '--ignore-not-found', '--grace-period=1']);
});

const onW1 = '--overrides={"spec":{"nodeName":"w1-k8s"}}';

test('the event for a missing image lists the available ones and explains how to load others', async () => {
  await kubectl('run', 'absent', '--image=redis:7');
  const events = await eventually(
    'the pull has failed',
    () => kubectl('describe', 'pod', 'absent'),
    (output) => output.includes('Failed to pull image'),
  );
  // The list also has the images that other tests have loaded.
  expect(events).toMatch(
    /image redis:7 is not in this cluster, which has (\S+, )*busybox, .*nginx.*"coxswain load IMAGE".*--offline=false/,
  );
});

test('after an image is loaded again under its tag, new pods use it and old pods keep running', async () => {
  const name = 'docker.io/library/again:1';
  const load = (text: string): Promise<string> => loadImage(folder, name, text);
  const textOf = (pod: string): Promise<string> => kubectl('exec', pod, '--', '/bin/busybox', 'cat', '/text');
  expect(await load('first')).toContain(`image: ${name}`);
  await kubectl('run', 'old', '--image=again:1', onW1);
  const [old] = await readyPods('run=old', 1);
  expect(await load('second')).toContain('replaced on w1-k8s');
  await kubectl('run', 'new', '--image=again:1', onW1);
  await readyPods('run=new', 1);
  expect([await textOf('old'), await textOf('new')]).toEqual(['first', 'second']);
  expect((await json<PodRow>('get', 'pod', 'old')).status.containerStatuses).toEqual(old?.status.containerStatuses);
});

test('pods with the pull policy Never find a loaded image on every node', async () => {
  await loadImage(folder, 'docker.io/library/there:1', 'there');
  const nodes = ['m-k8s', 'w1-k8s', 'w2-k8s'];
  for (const nodeName of nodes) {
    const overrides = `--overrides={"spec":{"nodeName":"${nodeName}"}}`;
    await kubectl(
      'run',
      `never-${nodeName}`,
      '--image=there:1',
      '--image-pull-policy=Never',
      '-l=run=never',
      overrides,
    );
  }
  await readyPods('run=never', nodes.length);
  await kubectl('delete', 'pod', '-l=run=never', '--grace-period=1', '--wait=false');
});

test('nslookup in busybox:1.28 resolves short names, as in the Kubernetes documentation', async () => {
  await kubectl('run', 'names', '--image=busybox:1.28', '--', 'sleep', '3600');
  await readyPods('run=names', 1);
  expect(await kubectl('exec', 'names', '--', 'nslookup', 'kubernetes.default')).toBe(`Server:    10.96.0.10
Address 1: 10.96.0.10 kube-dns.kube-system.svc.cluster.local

Name:      kubernetes.default
Address 1: 10.96.0.1 kubernetes.default.svc.cluster.local
`);
  expect((await tryKubectl(['exec', 'names', '--', 'nslookup', 'none.default'])).stderr).toContain("can't resolve");
});
