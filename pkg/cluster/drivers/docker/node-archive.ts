import { existsSync, realpathSync } from 'node:fs';
import { rename, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { rootCertificates } from 'node:tls';
import { containerdConfig } from '../../config/containerd-config.ts';
import { isPackagedImage, nodeImageSettings, nodeImageSettingsFile } from '../../images/built-in-images.ts';
import { dockerArchive } from '../../images/image-archives.ts';
import { Layer } from '../../images/layer.ts';
import { imageName, layoutImages } from '../../images/layout-index.ts';
import { OciLayout, type ContainerConfig, type StoredLayer } from '../../images/oci-layout.ts';
import { addCoxswainCommand, provideNodeCommands } from '../../rootfs/bundle-files.ts';
import { baseLayerBinaries, baseLayerFile } from '../../rootfs/component-images.ts';
import { pathVariable } from '../../rootfs/image-build.ts';
import { copyFromRoot, librariesOf, resolveInRoot } from '../../rootfs/rootfs-files.ts';
import { currentRootfs } from '../../host/rootfs.ts';
import { nodeImage } from '../../contracts/topology.ts';
import { ImageStore } from '../../images/image-store.ts';
import { toolboxFor } from '../../host/toolbox.ts';
import { removePath } from '../../host/removal.ts';
import { cacheFiles } from '../../state/layout.ts';
import type { Installation } from '../../host/package-directory.ts';

export interface NodeArchiveBuild extends Installation {
  readonly cacheDirectory: string;
  /** The OCI layout with the built-in images. */
  readonly layout: string;
  readonly labels: Readonly<Record<string, string>>;
}

/** The scripts in deploy/node that the node image contains. */
export const nodeImageScripts = ['docker/boot.sh', 'docker/unlock.sh', 'cgroups.sh', 'ipv6.sh'];

const executables = [
  ...['bash', 'tar', 'mount', 'umount', 'findmnt', 'nsenter', 'setsid', 'tini-static', 'curl', 'kubectl', 'openssl'],
  ...['containerd', 'containerd-shim-runc-v2', 'ctr', 'runc', 'crun'],
];
const cniPlugins = ['bandwidth', 'bridge', 'host-local', 'loopback', 'portmap'];

const containerConfig: ContainerConfig = {
  Entrypoint: ['tini-static', '-g', '--', '/usr/lib/coxswain/boot.sh'],
  Cmd: ['cluster'],
  Volumes: { '/var/lib/containerd': {} },
  ExposedPorts: { '6443/tcp': {}, '6444/tcp': {} },
  StopSignal: 'SIGTERM',
  Env: [pathVariable, 'KUBECONFIG=/etc/kubernetes/admin.conf'],
};

/** Returns a layout without the user's images, because Docker would apply their whiteout files to the node image. */
async function withoutUserImages(layout: string, target: string): Promise<string> {
  const images = layoutImages(layout);
  const packaged = images.filter((image) => isPackagedImage(imageName(image)));
  if (packaged.length === images.length) return layout;
  const copy = new OciLayout(target);
  await copy.copyImages(new OciLayout(layout), packaged);
  await copy.writeIndex(packaged);
  return target;
}

async function toolsLayer(rootfs: string): Promise<Layer> {
  const layer = new Layer();
  const sources = executables.map((name) =>
    existsSync(resolveInRoot(rootfs, `usr/bin/${name}`)) ? `usr/bin/${name}` : `usr/sbin/${name}`,
  );
  for (const name of sources) layer.addCopy(`usr/bin/${path.basename(name)}`, resolveInRoot(rootfs, name), 0o755);
  for (const name of cniPlugins) layer.addCopy(`opt/cni/bin/${name}`, path.join(rootfs, 'usr/lib/cni', name), 0o755);
  const inBase = await baseLayerBinaries(rootfs);
  const libraries = (await librariesOf(rootfs, sources)).filter((name) => !inBase.includes(name));
  copyFromRoot(layer, rootfs, libraries);
  return layer;
}

async function coxswainLayer(build: NodeArchiveBuild, images: string): Promise<Layer> {
  const layer = new Layer();
  addCoxswainCommand(layer, build.deployDirectory, await provideNodeCommands(build.cacheDirectory, build.bundle));
  for (const name of nodeImageScripts)
    layer.addCopy(`usr/lib/coxswain/${path.basename(name)}`, path.join(build.deployDirectory, 'node', name), 0o755);
  for (const name of ['kubeadm', 'kubelet', 'crictl', 'etcdctl', 'etcdutl'])
    layer.addFile(`usr/local/bin/${name}`, `#!/bin/sh\nexec coxswain ${name} "$@"\n`, 0o755);
  for (const name of ['etc/cni/net.d', 'etc/kubernetes', 'var/log/pods', 'var/lib/kubelet', 'var/lib/cni'])
    layer.addDirectory(name);
  layer.addFile('etc/containerd/config.toml', containerdConfig({ restrictOomScoreAdjust: true, ociRuntime: 'crun' }));
  // containerd tries the node's own registry first, and then the one that the image names.
  layer.addFile(
    'etc/containerd/certs.d/_default/hosts.toml',
    '[host."http://127.0.0.1:5000"]\n  capabilities = ["pull", "resolve"]\n',
  );
  layer.addCopy('usr/lib/coxswain/index.json', path.join(images, 'index.json'));
  layer.addFile(`etc/${nodeImageSettingsFile}`, `${nodeImageSettings({ layout: images, offline: false })}\n`);
  // The Testcontainers module replaces these CAs with the host's.
  layer.addFile('etc/ssl/certs/ca-certificates.crt', `${rootCertificates.join('\n')}\n`);
  return layer;
}

/** Archives a containerd root with GNU tar, because its files must keep their owners, modes and hard links. */
async function containerdLayer(target: OciLayout, root: string, work: string): Promise<StoredLayer> {
  const file = path.join(work, 'containerd.tar');
  const flags = [
    '--sort=name',
    '--mtime=@0',
    '--numeric-owner',
    '--transform=flags=rhS;s,^[.],usr/lib/coxswain/containerd,',
  ];
  await toolboxFor(work).mustRun(['tar', ...flags, '-C', root, '-cf', file, '.'], {
    fix: 'check that the disk has 2 GB free',
  });
  return target.addLayerFile(file);
}

/** Builds the node image from the root filesystem, and returns the path of its archive for `docker load`. */
export async function writeNodeArchive(build: NodeArchiveBuild, progress: (detail: string) => void): Promise<string> {
  const cache = path.resolve(build.cacheDirectory);
  const work = path.join(cache, '.build-node');
  const archive = cacheFiles.nodeImage.pathIn(cache);
  await removePath(work);
  try {
    const images = await withoutUserImages(build.layout, path.join(work, 'images'));
    const store = new ImageStore(cacheFiles.containerd.pathIn(cache));
    await store.prepare(images, progress);
    progress('building the node image');
    const target = new OciLayout(path.join(work, 'layout'));
    const layers = [
      await target.addLayerFile(baseLayerFile(cache)),
      await target.addLayer(await toolsLayer(realpathSync(currentRootfs(cache)))),
      await containerdLayer(target, store.template, work),
      await target.addLayer(await coxswainLayer(build, images)),
    ];
    await target.addImage([nodeImage], { ...containerConfig, Labels: build.labels }, layers);
    await writeFile(path.join(work, 'node.tar'), dockerArchive(target, await target.refs()));
    await rename(path.join(work, 'node.tar'), archive);
    return archive;
  } finally {
    await removePath(work);
  }
}
