import { reservedFor, selectedNodeAnnotation } from '../api/volumes.ts';
import { SystemClock } from '../base/clock.ts';
import { silentLogger } from '../base/log.ts';
import { SeededRandom } from '../base/random.ts';
import { connectClient } from '../client/connect-client.ts';
import { persistentVolumeClaims, persistentVolumes } from '../client/resources.ts';
import { FakeApiServer } from '../client/testing/fake-api-server.ts';
import type { PersistentVolume, PersistentVolumeClaim, Pod } from '../generated/types/core-v1.ts';
import { VolumeBinder, type VolumeInformers, volumeInformers } from './volume-binder.ts';

interface Rig {
  readonly server: FakeApiServer;
  readonly binder: VolumeBinder;
  readonly informers: VolumeInformers;
}

async function withBinder(act: (rig: Rig) => Promise<void>): Promise<void> {
  const deps = { clock: new SystemClock(), random: new SeededRandom(5), logger: silentLogger };
  const server = new FakeApiServer(deps);
  await server.start();
  const client = connectClient({ server: server.url }, deps);
  const stop = new AbortController();
  const informers = volumeInformers(client, deps);
  const binder = new VolumeBinder(informers, client, deps);
  binder.follow(() => undefined);
  server.seed(persistentVolumes, { metadata: { name: 'v' }, spec: {}, status: { phase: 'Available' } });
  server.seed(persistentVolumeClaims, {
    metadata: { name: 'c', namespace: 'x', uid: 'c' },
    spec: {},
    status: { phase: 'Pending' },
  });
  const running = Object.values(informers).map((informer) => informer.run(stop.signal));
  await Promise.all(Object.values(informers).map((informer) => informer.waitForSync()));
  try {
    await act({ server, binder, informers });
  } finally {
    stop.abort();
    await Promise.all(running);
    client.close();
    await server.stop();
  }
}

const pod = {
  metadata: { name: 'p', namespace: 'x' },
  spec: { containers: [], volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'c' } }] },
} as unknown as Pod;
const signal = new AbortController().signal;
const claimIn = ({ informers }: Rig): PersistentVolumeClaim => informers.claims.get('x/c') as PersistentVolumeClaim;

test('a planned volume is reserved immediately, and the pod waits until its claim is bound', async () => {
  await withBinder(async (rig) => {
    const { server, binder, informers } = rig;
    const volume = informers.volumes.get('v');
    const plan = {
      volumes: volume === undefined ? [] : [reservedFor(volume, claimIn(rig))],
      claims: [],
      nodeName: 'w1',
      reaches: () => true,
    };
    binder.assume(plan);
    expect([...binder.volumes(), binder.volume('v')].map((one) => one?.spec.claimRef?.name)).toEqual(['c', 'c']);
    let isBound = false;
    const binding = binder.bind(pod, plan, signal).then(() => {
      isBound = true;
    });
    while (server.get(persistentVolumes, 'v')?.spec.claimRef?.name !== 'c')
      await new Promise((resolve) => {
        setTimeout(resolve, 5);
      });
    expect(isBound).toBe(false);
    server.change(persistentVolumeClaims, 'x/c', (claim) => ({ ...claim, status: { phase: 'Bound' as const } }));
    await binding;
  });
});

test('binding fails if the provisioner gives up or the volume was taken by another claim', async () => {
  await withBinder(async (rig) => {
    const { server, binder, informers } = rig;
    const claim = claimIn(rig);
    const plan = {
      volumes: [],
      nodeName: 'w1',
      reaches: () => true,
      claims: [{ ...claim, metadata: { ...claim.metadata, annotations: { [selectedNodeAnnotation]: 'w1' } } }],
    };
    binder.assume(plan);
    const binding = binder.bind(pod, plan, signal);
    const rejected = expect(binding).rejects.toThrow('selectedNode annotation reset for PVC "c"');
    while (server.get(persistentVolumeClaims, 'x/c')?.metadata.annotations === undefined)
      await new Promise((resolve) => {
        setTimeout(resolve, 5);
      });
    server.change(persistentVolumeClaims, 'x/c', (one) => ({ ...one, metadata: { ...one.metadata, annotations: {} } }));
    await rejected;
    const volume = informers.volumes.get('v');
    const late = {
      volumes: volume === undefined ? [] : [reservedFor(volume, claim)],
      claims: [],
      nodeName: 'w1',
      reaches: () => true,
    };
    server.change(persistentVolumes, 'v', (one) => ({
      ...one,
      spec: { ...one.spec, claimRef: { namespace: 'x', name: 'other', uid: 'o' } },
    }));
    binder.assume(late);
    await expect(binder.bind(pod, late, signal)).rejects.toThrow();
    expect(binder.volume('v')?.spec.claimRef?.name).not.toBe('c');
  });
});

const passed = (ms: number): Promise<void> =>
  new Promise((resolve) => {
    setTimeout(resolve, ms);
  });

test('retries both writes after concurrent changes to the claim and the volume', async () => {
  await withBinder(async (rig) => {
    const { server, binder, informers } = rig;
    const [claim, volume] = [claimIn(rig), informers.volumes.get('v') as PersistentVolume];
    const plan = {
      volumes: [reservedFor(volume, claim)],
      claims: [{ ...claim, metadata: { ...claim.metadata, annotations: { [selectedNodeAnnotation]: 'w1' } } }],
      nodeName: 'w1',
      reaches: () => true,
    };
    const labels = { changed: 'yes' };
    server.change(persistentVolumes, 'v', (one) => ({ ...one, metadata: { ...one.metadata, labels } }));
    server.change(persistentVolumeClaims, 'x/c', (one) => ({ ...one, metadata: { ...one.metadata, labels } }));
    const binding = binder.bind(pod, plan, signal);
    while (server.get(persistentVolumeClaims, 'x/c')?.metadata.annotations === undefined) await passed(5);
    expect(server.get(persistentVolumes, 'v')).toMatchObject({
      metadata: { labels },
      spec: { claimRef: { name: 'c' } },
    });
    expect(server.get(persistentVolumeClaims, 'x/c')?.metadata.labels).toEqual(labels);
    server.change(persistentVolumeClaims, 'x/c', (one) => ({ ...one, status: { phase: 'Bound' as const } }));
    await binding;
  });
});

test('keeps the node that another scheduler selected for the claim concurrently', async () => {
  await withBinder(async (rig) => {
    const selecting = (claim: PersistentVolumeClaim, node: string) => ({
      ...claim,
      metadata: { ...claim.metadata, annotations: { [selectedNodeAnnotation]: node } },
    });
    const plan = { volumes: [], claims: [selecting(claimIn(rig), 'w1')], nodeName: 'w1', reaches: () => true };
    rig.server.change(persistentVolumeClaims, 'x/c', (claim) => selecting(claim, 'w2'));
    await expect(rig.binder.bind(pod, plan, signal)).rejects.toThrow();
    expect(rig.server.get(persistentVolumeClaims, 'x/c')?.metadata.annotations).toEqual({
      [selectedNodeAnnotation]: 'w2',
    });
  });
});

test.each([
  [
    'is given to nobody',
    (server: FakeApiServer) => server.change(persistentVolumes, 'v', (one) => ({ ...one, spec: {} })),
  ],
  ['is deleted', (server: FakeApiServer) => server.remove(persistentVolumes, 'v')],
])('a pod is scheduled again when the volume that was reserved for it %s', async (_, act) => {
  await withBinder(async (rig) => {
    const { server, binder, informers } = rig;
    const volumes = [reservedFor(informers.volumes.get('v') as PersistentVolume, claimIn(rig))];
    const binding = binder.bind(pod, { volumes, claims: [], nodeName: 'w1', reaches: () => true }, signal);
    const rejected = expect(binding).rejects.toThrow('ClaimRef got reset for pv "v"');
    while (informers.volumes.get('v')?.spec.claimRef === undefined) await passed(5);
    act(server);
    await rejected;
  });
});

test('a pod is not bound to a node that cannot access its new volume', async () => {
  await withBinder(async (rig) => {
    const { server, binder } = rig;
    const selected = { ...claimIn(rig).metadata, annotations: { [selectedNodeAnnotation]: 'w1' } };
    const plan = {
      volumes: [],
      claims: [{ ...claimIn(rig), metadata: selected }],
      nodeName: 'w1',
      reaches: () => false,
    };
    const rejected = expect(binder.bind(pod, plan, signal)).rejects.toThrow(
      `pv "v" node affinity doesn't match node "w1"`,
    );
    while (server.get(persistentVolumeClaims, 'x/c')?.metadata.annotations === undefined)
      await new Promise((resolve) => {
        setTimeout(resolve, 5);
      });
    server.change(persistentVolumeClaims, 'x/c', (claim) => ({
      ...claim,
      spec: { ...claim.spec, volumeName: 'v' },
      status: { phase: 'Bound' as const },
    }));
    await rejected;
  });
});
