import { buildSync } from 'esbuild';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import {
  apply,
  eventually,
  json,
  kubectl,
  clusterNode,
  readyNode,
  readyPods,
  repository,
  stateDirectory,
  tryKubectl,
} from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

const folders = '/var/lib/coxswain/volumes';

interface Claim {
  readonly metadata: { readonly uid: string };
  readonly spec: { readonly volumeName?: string; readonly storageClassName?: string };
  readonly status: { readonly phase: string; readonly capacity?: { readonly storage: string } };
}

const claim = (name: string): Promise<Claim> => json<Claim>('get', 'pvc', name);
const read = (pod: string, file: string): Promise<string> => kubectl('exec', pod, '--', 'cat', file);

async function nodeOf(pod: string): Promise<string> {
  return kubectl('get', 'pod', pod, '-o', 'jsonpath={.spec.nodeName}');
}

describe('the default StorageClass', () => {
  afterAll(async () => {
    await tryKubectl(['delete', 'statefulset,pvc', '-l', 'app=db', '--ignore-not-found']);
    await tryKubectl(['delete', 'pvc', 'shared', '--ignore-not-found']);
  });

  test('a StatefulSet gets volumes whose data survives its pods and the reboot of the node', async () => {
    await apply(`apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, labels: {app: db}}
spec:
  serviceName: db
  replicas: 2
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      terminationGracePeriodSeconds: 1
      securityContext: {runAsUser: 999, runAsGroup: 999, fsGroup: 999}
      containers:
      - {name: db, image: "busybox:1.35", command: [sleep, "36000"], volumeMounts: [{name: data, mountPath: /data}]}
  volumeClaimTemplates:
  - metadata: {name: data, labels: {app: db}}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
`);
    await readyPods('app=db', 2);
    expect(await claim('data-db-0')).toMatchObject({
      spec: { storageClassName: 'standard' },
      status: { phase: 'Bound', capacity: { storage: '1Gi' } },
    });
    await kubectl('exec', 'db-0', '--', 'sh', '-c', 'echo first > /data/rows');
    await kubectl('delete', 'pod', 'db-0');
    await readyPods('app=db', 2);
    expect(await read('db-0', '/data/rows')).toBe('first\n');
    const node = await nodeOf('db-0');
    await clusterNode(node).powerOff();
    await clusterNode(node).powerOn();
    await readyNode(node);
    await eventually(
      'the data is there after the reboot',
      () => read('db-0', '/data/rows'),
      (text) => text === 'first\n',
      150_000,
    );
  });

  test('a PVC is expanded, and deleting it removes the volume and its directory', async () => {
    const patch = { spec: { resources: { requests: { storage: '2Gi' } } } };
    await kubectl('patch', 'pvc', 'data-db-0', '--patch', JSON.stringify(patch));
    const grown = await eventually(
      'the claim has its new size',
      () => claim('data-db-0'),
      ({ status }) => status.capacity?.storage === '2Gi',
    );
    const node = clusterNode(await nodeOf('db-0'));
    const folder = `${folders}/${grown.spec.volumeName ?? ''}`;
    expect((await node.exec(['cat', `${folder}/rows`])).stdout).toBe('first\n');
    await kubectl('delete', 'statefulset', 'db');
    await kubectl('delete', 'pvc', '-l', 'app=db');
    await eventually(
      'no volume is left',
      () => kubectl('get', 'pv', '-o', 'name'),
      (names) => names === '',
    );
    expect((await node.exec(['test', '-e', folder])).code).toBe(1);
  });

  test('a hostPath volume with the policy Recycle is emptied and becomes available again', async () => {
    const node = clusterNode('w1-k8s');
    await node.exec(['sh', '-c', 'mkdir -p /srv/recycled/.hidden && touch /srv/recycled/.hidden/file']);
    await apply(`apiVersion: v1
kind: PersistentVolume
metadata: {name: recycled}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  persistentVolumeReclaimPolicy: Recycle
  hostPath: {path: /srv/recycled}
  nodeAffinity:
    required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [w1-k8s]}]}]}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: recycled}
spec: {storageClassName: "", volumeName: recycled, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
`);
    await kubectl('wait', 'pv/recycled', '--for=jsonpath={.status.phase}=Bound');
    await kubectl('delete', 'pvc', 'recycled');
    await kubectl('wait', 'pv/recycled', '--for=jsonpath={.status.phase}=Available', '--timeout=90s');
    expect((await node.exec(['find', '/srv/recycled'])).stdout).toBe('/srv/recycled\n');
    await kubectl('delete', 'pv', 'recycled');
  });

  test('a PVC that a directory cannot satisfy reports the reason', async () => {
    await apply(`apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: shared}
spec: {accessModes: [ReadWriteOnce], selector: {}, resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: shared}
spec:
  containers: [{name: main, image: "busybox:1.35", volumeMounts: [{name: v, mountPath: /v}]}]
  volumes: [{name: v, persistentVolumeClaim: {claimName: shared}}]
`);
    await eventually(
      'the reason',
      () => kubectl('get', 'events', '--field-selector', 'involvedObject.kind=PersistentVolumeClaim'),
      (text) => text.includes('claim.spec.selector is not supported'),
    );
    await kubectl('delete', 'pod', 'shared', '--grace-period=1');
  });
});

test('node-local volumes: a directory, a read-only tree, memory, and an ephemeral PVC', async () => {
  await clusterNode('w1-k8s').exec([
    'sh',
    '-c',
    'mkdir -p /var/lib/kinds/below && mount -t tmpfs tmpfs /var/lib/kinds/below',
  ]);
  await apply(`apiVersion: v1
kind: Pod
metadata: {name: kinds, labels: {run: kinds}}
spec:
  nodeSelector: {kubernetes.io/hostname: w1-k8s}
  terminationGracePeriodSeconds: 1
  containers:
  - name: main
    image: busybox:1.35
    command: [sleep, "3600"]
    resources: {limits: {memory: 64Mi}}
    volumeMounts:
    - {name: data, mountPath: /data}
    - {name: data, mountPath: /tree, readOnly: true, recursiveReadOnly: Enabled}
    - {name: memory, mountPath: /memory}
    - {name: own, mountPath: /own}
  volumes:
  - {name: data, hostPath: {path: /var/lib/kinds, type: Directory}}
  - {name: memory, emptyDir: {medium: Memory}}
  - name: own
    ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}
`);
  await readyPods('run=kinds', 1);
  await kubectl('exec', 'kinds', '--', 'touch', '/data/here', '/data/below/x', '/own/x');
  expect((await clusterNode('w1-k8s').exec(['test', '-e', '/var/lib/kinds/here'])).code).toBe(0);
  expect((await clusterNode('w2-k8s').exec(['test', '-e', '/var/lib/kinds/here'])).code).toBe(1);
  const written = await tryKubectl(['exec', 'kinds', '--', 'touch', '/tree/below/y']);
  expect(written.stderr).toContain('Read-only file system');
  expect(await kubectl('exec', 'kinds', '--', 'cat', '/proc/mounts')).toMatch(/ \/memory tmpfs .*size=65536k/);
  await kubectl('delete', 'pod', 'kinds');
  await eventually(
    'its claim is gone too',
    () => kubectl('get', 'pvc,pv', '-o', 'name'),
    (names) => names === '',
  );
  await clusterNode('w1-k8s').exec(['umount', '/var/lib/kinds/below']);
});

interface GroupContent {
  readonly metadata: { readonly finalizers?: readonly string[]; readonly deletionTimestamp?: string };
  readonly spec: { readonly source: { readonly volumeHandles: readonly string[] } };
}
interface DriverGroup {
  readonly group_snapshot_id: string;
  readonly ready_to_use: boolean;
  readonly snapshots: readonly {
    readonly snapshot_id: string;
    readonly source_volume_id: string;
    readonly size_bytes: string;
    readonly ready_to_use: boolean;
  }[];
}
interface Member {
  readonly spec: { readonly source: { readonly persistentVolumeClaimName?: string } };
  readonly status?: {
    readonly readyToUse?: boolean;
    readonly volumeGroupSnapshotName?: string;
    readonly boundVolumeSnapshotContentName?: string;
  };
}

describe('a CSI driver', () => {
  const bundle = path.join(stateDirectory, 'csi-driver.cjs');
  const caller = path.join(stateDirectory, 'csi-call.cjs');
  const driver = 'folder.csi.test';

  /** Calls the driver as its sidecars would. */
  async function call<T>(service: 'Controller' | 'GroupController', method: string, request: object): Promise<T> {
    const socket = `/var/lib/kubelet/plugins/${driver}/csi.sock`;
    const args = ['node', caller, socket, service, method, JSON.stringify(request)];
    const { code, stdout, stderr } = await clusterNode('w1-k8s').exec(args);
    if (code !== 0) throw new Error(`${method} failed: ${stderr}`);
    return JSON.parse(stdout) as T;
  }

  /** Acts as the driver's external-attacher. */
  async function attach(volume: string): Promise<string> {
    interface Attachment {
      readonly metadata: { readonly name: string };
      readonly spec: { readonly source: { readonly persistentVolumeName?: string } };
    }
    const found = await eventually(
      `the attachment of ${volume}`,
      async () =>
        (await json<{ readonly items: readonly Attachment[] }>('get', 'volumeattachments')).items.find(
          ({ spec }) => spec.source.persistentVolumeName === volume,
        ),
      (row) => row !== undefined,
    );
    const name = found?.metadata.name ?? '';
    const status = { attached: true, attachmentMetadata: { disk: 'sdb' } };
    const patch = ['--type=merge', '--patch', JSON.stringify({ status })];
    await kubectl('patch', 'volumeattachment', name, '--subresource=status', ...patch);
    return name;
  }

  const volumeAndClaim = (name: string, volumeMode: string): string => `apiVersion: v1
kind: PersistentVolume
metadata: {name: ${name}}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  persistentVolumeReclaimPolicy: Retain
  storageClassName: ${driver}
  volumeMode: ${volumeMode}
  csi: {driver: ${driver}, volumeHandle: ${name}, volumeAttributes: {kind: folder}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: ${name}}
spec:
  accessModes: [ReadWriteOnce]
  storageClassName: ${driver}
  volumeMode: ${volumeMode}
  volumeName: ${name}
  resources: {requests: {storage: 1Gi}}
---
`;

  beforeAll(async () => {
    const common = { bundle: true, platform: 'node' } as const;
    buildSync({ ...common, entryPoints: [path.join(repository, 'test/e2e/cluster/csi/driver.ts')], outfile: bundle });
    buildSync({ ...common, entryPoints: [path.join(repository, 'test/e2e/cluster/csi/call.ts')], outfile: caller });
    await apply(`apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata: {name: ${driver}}
spec: {podInfoOnMount: true, fsGroupPolicy: File, volumeLifecycleModes: [Persistent, Ephemeral], tokenRequests: [{audience: disks}]}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: ${driver}}
provisioner: ${driver}
allowVolumeExpansion: true
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: csi-driver}
spec:
  selector: {matchLabels: {app: csi-driver}}
  template:
    metadata: {labels: {app: csi-driver}}
    spec:
      nodeSelector: {kubernetes.io/hostname: w1-k8s}
      terminationGracePeriodSeconds: 5
      containers:
      - name: driver
        image: coxswain:1.36.0
        command: [node, ${bundle}]
        env: [{name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
        securityContext: {privileged: true}
        volumeMounts:
        - {name: bundle, mountPath: ${bundle}}
        - {name: kubelet, mountPath: /var/lib/kubelet, mountPropagation: Bidirectional}
        - {name: data, mountPath: /data}
        - {name: dev, mountPath: /dev}
      volumes:
      - {name: bundle, hostPath: {path: ${bundle}, type: File}}
      - {name: kubelet, hostPath: {path: /var/lib/kubelet, type: Directory}}
      - {name: data, hostPath: {path: /var/lib/csi-test, type: DirectoryOrCreate}}
      - {name: dev, hostPath: {path: /dev}}
`);
    await eventually(
      'the driver is registered',
      () => kubectl('get', 'csinode', 'w1-k8s', '-o', 'jsonpath={.spec.drivers}'),
      (text) => text.includes(driver),
    );
  });

  afterAll(async () => {
    const all = ['pod/on-disk', 'pod/on-device', 'pod/inline', 'pvc/disk', 'pvc/device', 'pv/disk', 'pv/device'];
    await tryKubectl(['delete', ...all, '--ignore-not-found', '--grace-period=1']);
    await tryKubectl([
      'delete',
      'pvc/rows',
      'pvc/log',
      'pv/rows',
      'pv/log',
      `vgsclass/${driver}`,
      '--ignore-not-found',
    ]);
    await tryKubectl(['delete', 'daemonset/csi-driver', `csidriver/${driver}`, `storageclass/${driver}`]);
  });

  test('its volume is attached, staged, published, expanded and released', async () => {
    expect(await json('get', 'csinode', 'w1-k8s')).toMatchObject({
      spec: {
        drivers: [
          { name: driver, nodeID: 'w1-k8s', allocatable: { count: 3 }, topologyKeys: [`topology.${driver}/node`] },
        ],
      },
    });
    await apply(`${volumeAndClaim('disk', 'Filesystem')}apiVersion: v1
kind: Pod
metadata: {name: on-disk, labels: {run: on-disk}}
spec:
  nodeSelector: {kubernetes.io/hostname: w1-k8s}
  terminationGracePeriodSeconds: 1
  securityContext: {runAsUser: 1000, fsGroup: 2000}
  containers: [{name: main, image: "busybox:1.35", command: [sleep, "3600"], volumeMounts: [{name: v, mountPath: /v}]}]
  volumes: [{name: v, persistentVolumeClaim: {claimName: disk}}]
`);
    const attachment = await attach('disk');
    await readyPods('run=on-disk', 1);
    await kubectl('exec', 'on-disk', '--', 'touch', '/v/mine');
    expect(JSON.parse(await read('on-disk', '/v/.driver/stage'))).toMatchObject({ publish_context: { disk: 'sdb' } });
    const published = JSON.parse(await read('on-disk', '/v/.driver/publish')) as {
      readonly volume_context: Readonly<Record<string, string>>;
    };
    expect(published.volume_context).toMatchObject({
      kind: 'folder',
      'csi.storage.k8s.io/pod.name': 'on-disk',
      'csi.storage.k8s.io/ephemeral': 'false',
    });
    expect(published.volume_context['csi.storage.k8s.io/serviceAccount.tokens']).toContain('"disks":{"token":"');
    // Acts as the external-resizer.
    const spec = { spec: { resources: { requests: { storage: '2Gi' } } } };
    await kubectl('patch', 'pvc', 'disk', '--patch', JSON.stringify(spec));
    await kubectl('patch', 'pv', 'disk', '--patch', JSON.stringify({ spec: { capacity: { storage: '2Gi' } } }));
    await eventually(
      'the file system has grown',
      () => claim('disk'),
      ({ status }) => status.capacity?.storage === '2Gi',
    );
    expect(await read('on-disk', '/v/.driver/expand')).toContain('"required_bytes":"2147483648"');
    await kubectl('delete', 'pod', 'on-disk');
    await eventually(
      'it is detached',
      () => kubectl('get', 'volumeattachments', '-o', 'name'),
      (names) => !names.includes(attachment),
    );
    expect((await clusterNode('w1-k8s').exec(['cat', '/var/lib/csi-test/disk/.driver/unstage'])).stdout).toBe('{}');
  });

  test('a volume with volumeMode Block is a device in the container', async () => {
    await apply(`${volumeAndClaim('device', 'Block')}apiVersion: v1
kind: Pod
metadata: {name: on-device, labels: {run: on-device}}
spec:
  nodeSelector: {kubernetes.io/hostname: w1-k8s}
  terminationGracePeriodSeconds: 1
  containers: [{name: main, image: "busybox:1.35", command: [sleep, "3600"], volumeDevices: [{name: v, devicePath: /dev/disk}]}]
  volumes: [{name: v, persistentVolumeClaim: {claimName: device}}]
`);
    await attach('device');
    await readyPods('run=on-device', 1);
    await kubectl('exec', 'on-device', '--', 'sh', '-c', 'test -b /dev/disk && echo written > /dev/disk');
    const image = await clusterNode('w1-k8s').exec(['head', '-c', '8', '/var/lib/csi-test/device.img']);
    expect(image.stdout).toBe('written\n');
    await kubectl('delete', 'pod', 'on-device');
  });

  test('snapshots of several volumes are taken and removed as a group, and each can be restored', async () => {
    const folder = '/var/lib/csi-test';
    const write = 'for v in rows log; do mkdir -p $0/$v; echo "first $v" > $0/$v/text; done';
    await clusterNode('w1-k8s').exec(['sh', '-c', write, folder]);
    await apply(`${volumeAndClaim('rows', 'Filesystem')}${volumeAndClaim('log', 'Filesystem')}`);
    await kubectl('label', 'pvc', 'rows', 'log', 'app=ledger');
    await apply(`apiVersion: groupsnapshot.storage.k8s.io/v1
kind: VolumeGroupSnapshotClass
metadata: {name: ${driver}, annotations: {groupsnapshot.storage.kubernetes.io/is-default-class: "true"}}
driver: ${driver}
deletionPolicy: Delete
`);
    await apply(`apiVersion: groupsnapshot.storage.k8s.io/v1
kind: VolumeGroupSnapshot
metadata: {name: ledger}
spec: {source: {selector: {matchLabels: {app: ledger}}}}
`);
    // The rest of the test acts as the driver's csi-snapshotter.
    const uid = await kubectl('get', 'volumegroupsnapshot', 'ledger', '-o', 'jsonpath={.metadata.uid}');
    const content = `groupsnapcontent-${uid}`;
    const requested = await eventually(
      'the driver is asked',
      () => json<GroupContent>('get', 'volumegroupsnapshotcontent', content),
      ({ metadata }) => metadata.finalizers !== undefined,
    );
    const { group_snapshot: taken } = await call<{ readonly group_snapshot: DriverGroup }>(
      'GroupController',
      'CreateVolumeGroupSnapshot',
      { name: uid, source_volume_ids: requested.spec.source.volumeHandles },
    );
    const status = {
      volumeGroupSnapshotHandle: taken.group_snapshot_id,
      readyToUse: taken.ready_to_use,
      volumeSnapshotInfoList: taken.snapshots.map((one) => ({
        volumeHandle: one.source_volume_id,
        snapshotHandle: one.snapshot_id,
        restoreSize: Number(one.size_bytes),
        readyToUse: one.ready_to_use,
      })),
    };
    const merge = ['--type=merge', '--patch'] as const;
    await kubectl('patch', 'vgsc', content, '--subresource=status', ...merge, JSON.stringify({ status }));
    const members = async (): Promise<readonly Member[]> =>
      (await json<{ readonly items: readonly Member[] }>('get', 'volumesnapshots')).items.filter(
        (one) => one.status?.volumeGroupSnapshotName === 'ledger',
      );
    const ready = await eventually(
      'each claim has a snapshot',
      members,
      (all) => all.length === 2 && all.every((one) => one.status?.readyToUse === true),
    );
    await clusterNode('w1-k8s').exec(['sh', '-c', 'echo second > $0/rows/text', folder]);
    const ofRows = ready.find(({ spec }) => spec.source.persistentVolumeClaimName === 'rows');
    const bound = ofRows?.status?.boundVolumeSnapshotContentName ?? '';
    const handle = await kubectl('get', 'volumesnapshotcontent', bound, '-o', 'jsonpath={.status.snapshotHandle}');
    await call('Controller', 'CreateVolume', {
      name: 'restored',
      volume_content_source: { snapshot: { snapshot_id: handle } },
    });
    expect((await clusterNode('w1-k8s').exec(['cat', `${folder}/restored/text`])).stdout).toBe('first rows\n');

    await kubectl('delete', 'volumegroupsnapshot', 'ledger', '--wait=false');
    await eventually(
      'the driver may remove them',
      () => json<GroupContent>('get', 'volumegroupsnapshotcontent', content),
      ({ metadata }) => metadata.deletionTimestamp !== undefined,
    );
    const ids = taken.snapshots.map((one) => one.snapshot_id);
    await call('GroupController', 'DeleteVolumeGroupSnapshot', { group_snapshot_id: uid, snapshot_ids: ids });
    const release = [...merge, '{"metadata":{"finalizers":null}}'];
    await kubectl('patch', 'volumegroupsnapshotcontent', content, ...release);
    for (const { status: one } of ready) {
      const name = one?.boundVolumeSnapshotContentName ?? '';
      await eventually(
        'the content of a snapshot goes after the group',
        () => json<GroupContent>('get', 'volumesnapshotcontent', name),
        ({ metadata }) => metadata.deletionTimestamp !== undefined,
      );
      await kubectl('patch', 'volumesnapshotcontent', name, ...release);
    }
    await eventually('no snapshot is left', members, (all) => all.length === 0);
  });

  test('an inline volume is created for its pod and removed with it', async () => {
    await apply(`apiVersion: v1
kind: Pod
metadata: {name: inline, labels: {run: inline}}
spec:
  nodeSelector: {kubernetes.io/hostname: w1-k8s}
  terminationGracePeriodSeconds: 1
  containers: [{name: main, image: "busybox:1.35", command: [sleep, "3600"], volumeMounts: [{name: v, mountPath: /v}]}]
  volumes: [{name: v, csi: {driver: ${driver}, volumeAttributes: {size: small}}}]
`);
    await readyPods('run=inline', 1);
    expect(await read('inline', '/v/.driver/publish')).toContain('"csi.storage.k8s.io/ephemeral":"true"');
    await kubectl('delete', 'pod', 'inline');
    expect((await clusterNode('w1-k8s').exec(['sh', '-c', 'ls /var/lib/csi-test | grep csi- || true'])).stdout).toBe(
      '',
    );
  });
});
