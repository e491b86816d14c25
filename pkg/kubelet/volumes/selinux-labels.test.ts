import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Features } from '../../api/features/features.ts';
import { defaultFeatures } from '../../api/testing/default-features.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { PersistentVolume, Pod, PodSecurityContext, SELinuxOptions } from '../../generated/types/core-v1.ts';
import { readSeLinuxHost } from '../host/selinux.ts';
import { KubeletRig } from '../testing/kubelet-rig.ts';
import { SeLinuxLabels } from './selinux-labels.ts';

const host = { fileContext: 'system_u:object_r:container_file_t:s0', hasLabels: async () => true };
const level = { level: 's0:c1,c2' };
const label = 'system_u:object_r:container_file_t:s0:c1,c2';

function pod(securityContext: PodSecurityContext, ...own: readonly (SELinuxOptions | undefined)[]): Pod {
  const containers = own.map((seLinuxOptions) => ({
    securityContext: { seLinuxOptions },
    volumeMounts: [{ name: 'v' }],
  }));
  return { spec: { securityContext, containers } } as unknown as Pod;
}
const volume = (...accessModes: readonly string[]): PersistentVolume => ({ spec: { accessModes } }) as PersistentVolume;

test.each([
  ['1.36', 'ReadWriteOncePod', pod({ seLinuxOptions: level }, undefined), label],
  ['1.36', 'ReadWriteOnce', pod({ seLinuxOptions: level }, undefined), undefined],
  ['1.37', 'ReadWriteMany', pod({ seLinuxOptions: level }, undefined, level), label],
  [
    '1.37',
    'ReadWriteOnce',
    pod({}, { ...level, user: 'staff_u', type: 'spc_t' }),
    label.replace('system_u', 'staff_u'),
  ],
  ['1.37', 'ReadWriteOnce', pod({ seLinuxOptions: level, seLinuxChangePolicy: 'Recursive' }, undefined), ''],
  ['1.37', 'ReadWriteOnce', pod({}, { type: 'container_t' }), ''],
  ['1.37', 'ReadWriteOnce', pod({}, undefined), ''],
] as const)('the mount label in %s of a %s volume, case %#', (version, mode, user, expected) => {
  expect(new SeLinuxLabels(host, new Features(version)).mountLabel(user, 'v', volume(mode))).toBe(expected);
});

test('containers that share a volume need the same label', () => {
  const labels = new SeLinuxLabels(host, new Features('1.37'));
  expect(() => labels.mountLabel(pod({}, level, { level: 's0:c3,c4' }), 'v', volume('ReadWriteOnce'))).toThrow(
    'multiple SELinux labels found',
  );
});

test("reads the policy's file context, and which file systems have labels", async () => {
  const root = temporaryDirectory('selinux-');
  const write = (file: string, text: string): void => {
    mkdirSync(path.dirname(path.join(root, file)), { recursive: true });
    writeFileSync(path.join(root, file), text);
  };
  write('etc/selinux/config', '# SELINUXTYPE=mls\nSELINUXTYPE=targeted\n');
  write('etc/selinux/targeted/contexts/lxc_contexts', `ro_file="a:b:c:d"\nfile = "${host.fileContext}"\n`);
  write('proc/self/mountinfo', '1 0 8:1 / / rw - xfs /dev/a rw,seclabel\n2 1 0:5 / /nfs rw - nfs s:/ rw\n');
  write('proc/self/attr/current', 'kernel\0');
  expect(await readSeLinuxHost(root)).toBeUndefined();
  write('proc/self/attr/current', 'system_u:system_r:kubelet_t:s0\0');
  const found = await readSeLinuxHost(root);
  expect(found?.fileContext).toBe(host.fileContext);
  expect(await Promise.all(['/nfs', '/nfs/a', '/nfs2'].map(async (each) => found?.hasLabels(each)))).toEqual([
    false,
    false,
    true,
  ]);
});

test("the runtime relabels the kubelet's own volumes and files, and no hostPath", async () => {
  const rig = new KubeletRig();
  rig.seLinux = new SeLinuxLabels(host, defaultFeatures);
  await rig.start();
  try {
    rig.run('web', {
      volumes: [
        { name: 'scratch', emptyDir: {} },
        { name: 'host', hostPath: { path: rig.directory } },
      ],
    });
    await rig.until('the pod is ready', () => rig.isReady('web'));
    const mounts = rig.runtime.named('web')[0]?.config.mounts ?? [];
    expect(Object.fromEntries(mounts.map((mount) => [mount.container_path, mount.selinux_relabel === true]))).toEqual({
      '/scratch': true,
      '/host': false,
      '/etc/hosts': true,
      '/dev/termination-log': true,
    });
  } finally {
    await rig.end();
  }
});
