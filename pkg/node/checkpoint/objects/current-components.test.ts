import { MemoryStorage } from '../../../apiserver/storage/memory-storage.ts';
import { onDemandAnnotation } from '../../../api/on-demand.ts';
import type { JsonObject } from '../../../base/json.ts';
import { withCurrentComponents } from './current-components.ts';
import { MemoryObjectStore } from './memory-store.ts';

jest.mock('../../../kubeadm/config/constants.ts', () => ({
  ...jest.requireActual<object>('../../../kubeadm/config/constants.ts'),
  buildSuffix: '-bbbbbbbbbb',
}));

type Objects = Readonly<Record<string, JsonObject>>;

const formerImage = 'docker.io/library/coxswain-ingress:current-aaaaaaaaaa';
const currentImage = 'docker.io/library/coxswain-ingress:current-bbbbbbbbbb';
const ingressKey = 'deployments/kube-system/ingress';

/** The UID of each object is its name. */
function entriesOf(objects: Objects) {
  const storage = new MemoryStorage();
  for (const [key, fields] of Object.entries(objects)) {
    const [collection = '', ...id] = key.split('/');
    const [name = '', namespace] = id.reverse();
    const prefix = `/registry/${collection}`;
    const resource = { name: collection, prefix, group: '', kind: '', namespaced: id.length > 1, storageVersion: 'v1' };
    const metadata = { namespace, name, uid: name, ...(fields['metadata'] as JsonObject) };
    storage.overwrite(resource, { namespace: namespace ?? '', name }, { ...fields, metadata });
  }
  return new MemoryObjectStore(storage).read();
}

async function wantedObjects(saved: Objects, live: Objects) {
  const entries = withCurrentComponents(await entriesOf(saved), await entriesOf(live));
  return Object.fromEntries([...entries].map(([key, { object }]) => [key, object]));
}

const ownedBy = (uid: string) => ({ ownerReferences: [{ uid }] });
const workloadSpec = (image: string, replicas = 1) => ({ replicas, template: { spec: { containers: [{ image }] } } });

function ingress(image: string, revision: string, replicas = 1): Objects {
  return {
    [ingressKey]: { spec: workloadSpec(image, replicas) },
    [`replicasets/kube-system/${revision}`]: { metadata: ownedBy('ingress'), spec: workloadSpec(image, replicas) },
    [`pods/kube-system/${revision}-pod`]: { metadata: ownedBy(revision), spec: { containers: [{ image }] } },
  };
}

test('an add-on keeps its present template and pods, but not those of an unfinished rollout', async () => {
  const former = ingress(formerImage, 'former');
  const wanted = await wantedObjects(former, { ...former, ...ingress(currentImage, 'current') });
  expect(Object.keys(wanted).sort()).toEqual([
    ingressKey,
    'pods/kube-system/current-pod',
    'replicasets/kube-system/current',
  ]);
  expect(wanted[ingressKey]).toMatchObject({ spec: workloadSpec(currentImage) });
});

test('an add-on that a test has started waits for its first use again', async () => {
  const metadata = { annotations: { [onDemandAnnotation]: 'true' } };
  const saved = { [ingressKey]: { metadata, spec: workloadSpec(formerImage, 0) } };
  const wanted = await wantedObjects(saved, ingress(currentImage, 'current'));
  expect(wanted[ingressKey]).toMatchObject({ metadata, spec: workloadSpec(currentImage, 0) });
});

test.each<[string, Objects]>([
  ['deleted', {}],
  ['replaced', ingress('haproxy:3', 'other')],
])('an add-on that a test has %s returns with the image of this build', async (_, live) => {
  const wanted = await wantedObjects(ingress(formerImage, 'former'), live);
  expect(Object.keys(wanted)).toEqual([ingressKey]);
  expect(wanted[ingressKey]).toMatchObject({ spec: workloadSpec(currentImage) });
});

test("an add-on that had another project's image returns as it was", async () => {
  const saved = ingress('haproxy:3', 'other');
  const wanted = await wantedObjects(saved, ingress(currentImage, 'current'));
  expect(Object.keys(wanted).sort()).toEqual(Object.keys(saved).sort());
  expect(wanted).toMatchObject(saved);
});

test('an add-on that a test has installed is removed', async () => {
  expect(await wantedObjects({}, ingress(currentImage, 'current'))).toEqual({});
});

test('the metrics server that an upgrade has added stays, but replaces no object of the checkpoint', async () => {
  const name = 'coxswain-metrics-server';
  const addressKey = 'ipaddresses/10.96.0.7';
  const live = {
    [`deployments/kube-system/${name}`]: { spec: workloadSpec(currentImage, 0) },
    [`serviceaccounts/kube-system/${name}`]: {},
    [addressKey]: { spec: { parentRef: { name } } },
  };
  expect(await wantedObjects({}, live)).toMatchObject(live);
  const usersAddress = { [addressKey]: { spec: { parentRef: { name: 'web' } } } };
  expect(await wantedObjects(usersAddress, live)).toMatchObject(usersAddress);
});

test("roles are this build's, unless they are the user's or have opted out", async () => {
  const role = (rules: string, autoupdate = 'true') => ({
    metadata: { annotations: { 'rbac.authorization.kubernetes.io/autoupdate': autoupdate } },
    rules,
  });
  const roles = (rules: string) => ({
    'clusterroles/system:node-network': { rules },
    'roles/kube-system/coxswain:ingress': { rules },
    'clusterroles/system:controller:job-controller': role(rules),
    'clusterroles/mine': { rules },
  });
  const saved = { ...roles('former'), 'clusterroles/view': role('former', 'false') };
  const live = { ...roles('current'), 'clusterroles/view': role('current') };
  expect(await wantedObjects(saved, live)).toMatchObject({
    ...roles('current'),
    'clusterroles/mine': { rules: 'former' },
    'clusterroles/view': { rules: 'former' },
  });
});
