import { VirtualClock } from '../../base/clock.ts';
import type { JsonObject } from '../../base/json.ts';
import { defaultKubernetesVersion, kubernetesVersions, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { startControlPlane, type ControlPlane, type Snapshot } from './control-plane.ts';

const startMs = Date.parse('2026-03-01T12:00:00Z');
const started: ControlPlane[] = [];

/** Without `from`, storage is preloaded with the initial objects. With an empty snapshot, the server creates them. */
async function start(kubernetesVersion: KubernetesVersion, from?: Snapshot): Promise<ControlPlane> {
  const options = { kubernetesVersion, controllers: [], scheduler: false, clock: new VirtualClock(startMs) };
  const controlPlane = await startControlPlane({ ...options, ...(from !== undefined && { from }) });
  started.push(controlPlane);
  // The API server creates its Lease after it becomes ready.
  while (![...objectsOf(controlPlane).keys()].some((key) => key.startsWith('/registry/leases/')))
    await new Promise(setImmediate);
  return controlPlane;
}

afterAll(async () => {
  await Promise.all(started.map((controlPlane) => controlPlane.stop()));
});

const objectsOf = (controlPlane: ControlPlane): ReadonlyMap<string, JsonObject> =>
  new Map(
    [...controlPlane.snapshot().values()].flatMap(({ items }) => [...items].map(([key, { object }]) => [key, object])),
  );

const uidsOf = (controlPlane: ControlPlane): readonly unknown[] =>
  [...objectsOf(controlPlane)]
    // The node port allocation record has no UID.
    .filter(([key]) => !key.startsWith('/registry/ranges/'))
    .map(([, { metadata }]) => (metadata as JsonObject)['uid']);

/** Returns each object's JSON in its original field order, with UIDs and the server's port masked. */
function texts(controlPlane: ControlPlane): Readonly<Record<string, string>> {
  const { port } = new URL(controlPlane.url);
  const text = (object: JsonObject): string =>
    JSON.stringify(object, undefined, 1)
      .replaceAll(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, 'UID')
      .replaceAll(new RegExp(`\\b${port}\\b`, 'g'), 'PORT');
  return Object.fromEntries([...objectsOf(controlPlane)].sort().map(([key, object]) => [key, text(object)]));
}

test.each(kubernetesVersions)(
  'the preloaded objects of %s match those that the API server creates',
  async (version) => {
    const ready = await start(version);
    const written = await start(version, new Map());
    expect(Object.keys(texts(written)).length).toBeGreaterThan(150);
    expect(texts(ready)).toEqual(texts(written));
  },
);

test('each control plane generates its own UIDs', async () => {
  const uids = [await start(defaultKubernetesVersion), await start(defaultKubernetesVersion)].flatMap(uidsOf);
  expect(uids.filter((uid, index) => uids.indexOf(uid) !== index)).toEqual([]);
});
