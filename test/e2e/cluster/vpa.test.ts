import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { quantityToMilli } from '../../../pkg/api/quantity.ts';
import type { Pod } from '../../../pkg/generated/types/core-v1.ts';
import { apply, eventually, json, kubectl, repository, tryKubectl } from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

const manifest = path.join(repository, 'deploy/add-ons/vpa.yaml');
/** The minimum recommendation, which an idle container gets. */
const least = { cpu: '25m', memory: '262144k' };

beforeAll(async () => {
  const text = readFileSync(manifest, 'utf8');
  expect(text).toContain('[coxswain, vpa]');
  await apply(text.replace('[coxswain, vpa]', '[coxswain, vpa, --interval=10s]'));
  await kubectl('rollout', 'status', '-n', 'kube-system', 'deployment/vpa-admission-controller', '--timeout=120s');
});

afterAll(async () => {
  await tryKubectl(['delete', 'deployment', '-l', 'suite=vpa', '--grace-period=0', '--force']);
  await kubectl('delete', '-f', manifest);
});

async function deploy(name: string, updateMode: string, resources: object): Promise<void> {
  const labels = { suite: 'vpa', app: name };
  const container = { name: 'app', image: 'busybox', imagePullPolicy: 'IfNotPresent', command: ['sleep', '86400'] };
  const spec = { terminationGracePeriodSeconds: 0, containers: [{ ...container, resources }] };
  const deployment = {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, labels },
    spec: { replicas: 2, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
  const autoscaler = {
    apiVersion: 'autoscaling.k8s.io/v1',
    kind: 'VerticalPodAutoscaler',
    metadata: { name },
    spec: { targetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name }, updatePolicy: { updateMode } },
  };
  await apply(JSON.stringify(deployment));
  await kubectl('rollout', 'status', `deployment/${name}`, '--timeout=60s');
  await apply(JSON.stringify(autoscaler));
}

const podsOf = async (name: string): Promise<readonly Pod[]> =>
  (await json<{ readonly items: readonly Pod[] }>('get', 'pods', '-l', `app=${name}`)).items.filter(
    ({ metadata }) => metadata.deletionTimestamp === undefined,
  );
const uidsOf = (pods: readonly Pod[]): readonly (string | undefined)[] =>
  pods.map(({ metadata }) => metadata.uid).sort();

/** Waits until the kubelets report that both containers have the recommended resources. */
const scaled = (name: string): Promise<readonly Pod[]> =>
  eventually(
    `the pods of ${name} have their requests`,
    () => podsOf(name),
    (pods) =>
      pods.length === 2 &&
      pods.every(({ status }) => {
        const { cpu, memory } = status.containerStatuses?.[0]?.resources?.requests ?? {};
        // Startup usage counts too, so the CPU recommendation can exceed the minimum on a busy host.
        return memory === least.memory && quantityToMilli(cpu ?? '0') >= quantityToMilli(least.cpu);
      }),
    150_000,
  );

test('in mode Off, kubectl shows a recommendation and the pods are unchanged', async () => {
  await deploy('vpa-off', 'Off', {});
  const before = uidsOf(await podsOf('vpa-off'));
  const row = await eventually(
    'a recommendation',
    () => kubectl('get', 'vpa', 'vpa-off', '--no-headers'),
    (text) => text.includes('True'),
  );
  expect(row).toMatch(/^vpa-off +Off +\d+m +262144k +True/);
  expect(uidsOf(await podsOf('vpa-off'))).toEqual(before);
});

test('running pods are replaced by ones with the recommended requests', async () => {
  await deploy('vpa-recreate', 'Recreate', {});
  for (const { metadata } of await scaled('vpa-recreate'))
    expect(metadata.annotations?.['vpaUpdates']).toContain('Pod resources updated by vpa-recreate');
}, 240_000);

test('running pods are resized in place', async () => {
  await deploy('vpa-in-place', 'InPlaceOrRecreate', { requests: { cpu: '10m' } });
  const before = uidsOf(await podsOf('vpa-in-place'));
  expect(uidsOf(await scaled('vpa-in-place'))).toEqual(before);
}, 240_000);

test('an invalid autoscaler is rejected', async () => {
  const spec = { targetRef: { kind: 'Deployment', name: 'x' }, updatePolicy: { updateMode: 'InPlace' } };
  const object = { apiVersion: 'autoscaling.k8s.io/v1', kind: 'VerticalPodAutoscaler', metadata: { name: 'x' }, spec };
  await expect(apply(JSON.stringify(object))).rejects.toThrow('InPlace is not supported');
});
