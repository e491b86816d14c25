/** Checks what the translation of kind files assumes about a node. */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { parse } from 'smol-toml';
import type { JsonValue } from '../../pkg/base/json.ts';
import { describeWith, rootUser } from '../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../pkg/base/testing/temporary-directory.ts';
import { containerdDefaults, containerdSettings } from '../../pkg/cluster/model/config/containerd-values.ts';
import { mustRun } from '../../pkg/cluster/host/run-command.ts';
import { TestCluster } from '../support/test-cluster.ts';

jest.setTimeout(900_000);

const sharedClaim = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: files}
spec: {accessModes: [ReadWriteMany], resources: {requests: {storage: 1Mi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: writer}
spec:
  restartPolicy: Never
  containers: [{name: main, image: busybox, command: [touch, /files/a], volumeMounts: [{name: v, mountPath: /files}]}]
  volumes: [{name: v, persistentVolumeClaim: {claimName: files}}]`;

describeWith(rootUser)('a cluster from a kind file', () => {
  const shared = temporaryDirectory('shared-');
  let cluster: TestCluster;
  const onNode = (...command: readonly string[]): Promise<string> => cluster.coxswain(['shell', '--', ...command]);

  beforeAll(async () => {
    cluster = new TestCluster();
    await mustRun('mount', ['--make-shared', '-t', 'tmpfs', 'shared', shared]);
    const extraMounts = [
      { hostPath: shared, containerPath: '/follows', propagation: 'HostToContainer' },
      { hostPath: shared, containerPath: '/private' },
      { hostPath: shared, containerPath: '/var/lib/etcd' },
    ];
    const file = path.join(cluster.home, 'kind.yaml');
    writeFileSync(
      file,
      JSON.stringify({ kind: 'Cluster', apiVersion: 'kind.x-k8s.io/v1alpha4', nodes: [{ extraMounts }] }),
    );
    await cluster.coxswain(['kind', 'create', 'cluster', '--name=dev', `--config=${file}`]);
  });
  afterAll(async () => {
    await cluster.remove();
    await mustRun('umount', ['--recursive', shared]);
  });

  test("containerd has the defaults with which a file's patches are compared", async () => {
    const settings = containerdSettings(parse(await onNode('containerd', 'config', 'dump')) as JsonValue);
    expect(Object.fromEntries(settings)).toMatchObject(containerdDefaults);
  });

  test("only a mount with propagation shows the host's later mounts", async () => {
    const later = path.join(shared, 'later');
    mkdirSync(later);
    await mustRun('mount', ['-t', 'tmpfs', 'later', later]);
    writeFileSync(path.join(later, 'file'), '');
    expect(await onNode('ls', '/follows/later')).toBe('file\n');
    expect(await onNode('ls', '/private/later')).toBe('');
  });

  test('the default StorageClass binds and deletes a ReadWriteMany claim', async () => {
    await cluster.apply(sharedClaim);
    await cluster.kubectl('wait', 'pod/writer', '--for=jsonpath={.status.phase}=Succeeded', '--timeout=3m');
    expect(await onNode('find', '/var/lib/coxswain/volumes', '-type', 'f')).toMatch(/\/a\n$/);
    await cluster.kubectl('delete', 'pod/writer', 'pvc/files');
    await cluster.kubectl('wait', 'pv', '--all', '--for=delete', '--timeout=2m');
    expect(await onNode('ls', '-A', '/var/lib/coxswain/volumes')).toBe('');
  });
});
