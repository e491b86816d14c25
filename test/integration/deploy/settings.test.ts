import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { silentLogger } from '../../../pkg/base/log.ts';
import { rootNamespaces, testWith } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { HostImages } from '../../../pkg/kubelet/images/host-images.ts';
import { containerdConfig } from '../../../pkg/cluster/model/config/containerd-config.ts';
import { kubeadmPaths, pauseImage } from '../../../pkg/kubeadm/config/constants.ts';

const read = (file: string): string => readFileSync(path.join(__dirname, '../../../deploy/package/root', file), 'utf8');

test("containerd's sandbox image is the one in the package", () => {
  expect(read('etc/containerd/coxswain.toml')).toContain(`sandbox_image = "${pauseImage}"`);
});

test('containerd looks for CNI plugins where published manifests install them', () => {
  const folder = 'bin_dir = "/opt/cni/bin"';
  expect(read('etc/containerd/coxswain.toml')).toContain(folder);
  expect(read('usr/lib/systemd/system/containerd.service.d/10-coxswain.conf')).toContain(
    '/usr/lib/cni/* /opt/cni/bin/',
  );
  expect(containerdConfig({ restrictOomScoreAdjust: false })).toContain(folder);
});

test('containerd lets non-root pods bind ports below 1024', () => {
  for (const config of [read('etc/containerd/coxswain.toml'), containerdConfig({ restrictOomScoreAdjust: false })])
    expect(config).toContain('enable_unprivileged_ports = true');
});

test('containerd waits for the shims of a busy node', () => {
  for (const config of [read('etc/containerd/coxswain.toml'), containerdConfig({ restrictOomScoreAdjust: false })])
    expect(config).toMatch(/^\[timeouts\]\n[^[]*"io.containerd.timeout.task.state" = "30s"/m);
});

test('the kubelet starts once kubeadm has written its files, and uses them', () => {
  const unit = read('usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf');
  for (const file of [
    kubeadmPaths.kubeletConfig,
    kubeadmPaths.kubeletFlags,
    kubeadmPaths.kubeletConf,
    kubeadmPaths.bootstrapKubeletConf,
  ])
    expect(unit).toContain(file);
  expect(read('usr/lib/systemd/system/kubelet.path')).toContain(`PathChanged=${kubeadmPaths.kubeletFlags}\n`);
  expect(read('usr/lib/systemd/system/kubelet.service')).toContain(
    `ConditionPathExists=${kubeadmPaths.kubeletFlags}\n`,
  );
});

test('the kubelet learns the built-in images of this package and of earlier ones, and whether it is offline', async () => {
  const directory = temporaryDirectory('image-settings-');
  const [source, file] = [path.join(directory, 'built-in.json'), path.join(directory, 'images.json')];
  const name = 'docker.io/library/nginx:latest';
  for (const [id, offline] of [
    ['sha256:old', ''],
    ['sha256:new', '1'],
  ] as const) {
    writeFileSync(source, JSON.stringify({ [name]: id }));
    const script = path.join(__dirname, '../../../deploy/package/root/usr/lib/coxswain/image-settings.cjs');
    spawnSync(process.execPath, [script, source, file], { env: { COXSWAIN_OFFLINE: offline } });
    const images = new HostImages({ logger: silentLogger }, file);
    expect(await images.builtIn(name, 'sha256:old')).toEqual({ offline: offline === '1' });
    expect(await images.builtIn(name, 'sha256:pulled')).toBeUndefined();
  }
});

testWith(rootNamespaces)('a purge removes what the package has written, and no file that a person has changed', () => {
  const script = `set -e
for folder in /etc/default /opt /usr/lib/cni /run; do mkdir -p $folder; mount -t tmpfs t $folder; done
# The units of the host are left alone.
if [ -e /usr/bin/deb-systemd-helper ]; then mount --bind /bin/true /usr/bin/deb-systemd-helper; fi
mkdir -p /opt/cni/bin
for name in bridge portmap; do echo $name > /usr/lib/cni/$name; cp -p /usr/lib/cni/$name /opt/cni/bin/; done
echo other > /opt/cni/bin/portmap; echo flannel > /opt/cni/bin/flannel
echo KUBELET_EXTRA_ARGS=--resolv-conf=/run/systemd/resolve/resolv.conf > /etc/default/kubelet
sh "$0" purge; ls /etc/default /opt/cni/bin
echo KUBELET_EXTRA_ARGS=--v=4 > /etc/default/kubelet; sh "$0" purge; ls /etc/default`;
  const flags = [
    '-m',
    '--propagation',
    'private',
    'bash',
    '-c',
    script,
    path.join(__dirname, '../../../deploy/package/debian/postrm'),
  ];
  const { stdout, stderr } = spawnSync('unshare', flags, { encoding: 'utf8' });
  expect(stdout + stderr).toBe('/etc/default:\n\n/opt/cni/bin:\nflannel\nportmap\nkubelet\n');
});
