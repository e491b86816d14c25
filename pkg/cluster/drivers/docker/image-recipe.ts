/**
 * The node image is the nodes' root filesystem. It also holds an extracted node package, from which the clusters of the
 * docker driver take their nodes. Files that occur in several places are hard links.
 */
import { existsSync } from 'node:fs';
import { mkdir, realpath } from 'node:fs/promises';
import path from 'node:path';
import { must } from '../../../base/assert.ts';
import { makeReadableDirectory } from '../../../base/files/readable-directory.ts';
import { containerdConfig } from '../../model/config/containerd-config.ts';
import { imagePackagesDirectory, imageScriptsDirectory } from '../../model/config/node-image-paths.ts';
import { linkTree } from '../../host/link-tree.ts';
import { removePath } from '../../host/removal.ts';
import { currentRootfs } from '../../host/rootfs.ts';
import { toolboxFor } from '../../host/toolbox.ts';
import { scriptCommand } from '../../host/shell-script.ts';
import { isComponentLayer, nodeImageSettings, nodeImageSettingsFile } from '../../images/store/built-in-images.ts';
import { hostsFiles } from '../../images/outbound/hosts-files.ts';
import { dockerArchive } from '../../images/oci/image-archives.ts';
import { ImageStore } from '../../images/node-images/image-store.ts';
import { Layer } from '../../images/oci/layer.ts';
import { OciLayout } from '../../images/oci/oci-layout.ts';
import { snapshotDirectories } from '../../images/shared-layers/layer-store.ts';
import { buildImages, unpackImages, type ImageBuild } from '../../rootfs/build-images.ts';
import { bundleRelease, provideNodeCommands } from '../../rootfs/bundle-files.ts';
import { pathVariable } from '../../rootfs/image-build.ts';
import { nodePackageName, type NodePackageManifest } from '../../rootfs/node-package.ts';
import { bundleCommands, cacheFiles, cacheOf, layoutOf } from '../../model/state/layout.ts';
import { imageInputs, inputsLabel, localImage, nodeImageName } from './image-names.ts';
import { ownRegistry } from './node-files.ts';

export const imageScript = `${imageScriptsDirectory}/docker/cluster-container.sh`;
const nodePackage = `${imagePackagesDirectory.slice(1)}/${nodePackageName}`;
const secondNs = 1e9;

const imageConfig = {
  Entrypoint: ['tini-static', '-g', '--', imageScript, 'node'],
  Env: [pathVariable, 'HOME=/root', 'KUBECONFIG=/etc/kubernetes/admin.conf'],
  Volumes: { '/var/lib/containerd': {} },
  ExposedPorts: { '6443/tcp': {}, '6444/tcp': {} },
  Healthcheck: { Test: ['CMD', imageScript, 'health'], Interval: 2 * secondNs, StartPeriod: 300 * secondNs },
};

/** Returns the layer with the files that a node gets at its boot if it is not a container. */
function settingsLayer({ deployDirectory }: ImageBuild, layout: string, manifest: NodePackageManifest): Layer {
  const layer = new Layer();
  const addCommand = (name: string, command: string): void =>
    layer.addFile(`usr/local/bin/${name}`, `#!/bin/sh\nexec ${command} "$@"\n`, 0o755);
  for (const name of bundleCommands) addCommand(name, `coxswain ${name}`);
  addCommand('kubeconfig', `${imageScript} kubeconfig`);
  layer.addCopy('usr/local/bin/coxswain', path.join(deployDirectory, 'images/coxswain.sh'), 0o755);
  layer.addCopy('usr/local/bin/crun', path.join(deployDirectory, 'node/tools/crun'), 0o755);
  for (const name of ['docker/cluster-container.sh', 'cgroups.sh', 'network.sh', 'rotate-log.sh'])
    layer.addCopy(`${imageScriptsDirectory.slice(1)}/${name}`, path.join(deployDirectory, 'node', name), 0o755);
  for (const name of ['etc/cni/net.d', 'etc/kubernetes', 'var/log/pods', 'var/lib/kubelet', 'var/lib/cni'])
    layer.addDirectory(name);
  layer.addFile('etc/containerd/config.toml', containerdConfig({ restrictOomScoreAdjust: true, ociRuntime: 'crun' }));
  for (const [name, text] of Object.entries(hostsFiles({ own: ownRegistry, mirrors: [], offline: false })))
    layer.addFile(`etc/containerd/certs.d/${name}`, text);
  layer.addFile(`etc/${nodeImageSettingsFile}`, nodeImageSettings({ layout, offline: false }));
  layer.addFile(`${nodePackage}/package.json`, JSON.stringify({ coxswain: manifest }));
  return layer;
}

async function writeImage(build: ImageBuild, work: string): Promise<OciLayout> {
  const cache = path.resolve(cacheOf(build.stateDirectory));
  const layout = cacheFiles.layout.pathIn(cache);
  const rootfs = await realpath(currentRootfs(cache));
  const commands = await realpath(path.dirname((await provideNodeCommands(cache, build.bundle)).bundle));
  const sources = {
    '.': rootfs,
    'opt/cni/bin': path.join(rootfs, 'usr/lib/cni'),
    'usr/local/lib/coxswain': commands,
    [`${nodePackage}/rootfs`]: rootfs,
    [`${nodePackage}/commands`]: commands,
    [`${nodePackage}/layout`]: layout,
    [`${nodePackage}/containerd`]: new ImageStore(cacheFiles.containerd.pathIn(cache)).template,
  };
  const root = path.join(work, 'root');
  const layer = path.join(work, 'layer.tar');
  // In the toolbox, the files of the unpacked images have their own owners.
  const run = (...command: string[]): Promise<string> =>
    toolboxFor(cache).mustRun(command, { fix: 'check that the disk has 2 GB free' });
  await mkdir(work, { recursive: true });
  for (const [name, source] of Object.entries(sources)) {
    const target = path.join(root, name);
    makeReadableDirectory(target);
    await linkTree(source, target);
  }
  // Pods on a node that is a container mount these layers, and would see the links.
  const unpackedLayers = snapshotDirectories(path.join(root, nodePackage, 'containerd')).map((each) => `${each}/fs`);
  const workloadLayers = unpackedLayers.filter((files) => !isComponentLayer(files));
  await run(...scriptCommand('separate-hard-links.sh', workloadLayers));
  await run('tar', '--sort=name', '--mtime=@0', '--numeric-owner', '-C', root, '-cf', layer, '.');

  const manifest: NodePackageManifest = {
    release: must(await bundleRelease(build.bundle), 'a bundle names its release'),
    rootfs: path.basename(rootfs).replace('rootfs-', ''),
    commands: path.basename(commands),
  };
  const image = new OciLayout(path.join(work, 'layout'));
  const layers = [await image.addLayerFile(layer), await image.addLayer(settingsLayer(build, layout, manifest))];
  const inputs = await imageInputs(build);
  const config = { ...imageConfig, Labels: { [inputsLabel]: inputs } };
  await image.addImage([nodeImageName(inputs), localImage], config, layers);
  return image;
}

/** Builds the node image on this host, and passes its archive for `docker load` to `use`. */
export async function buildNodeImage(
  given: ImageBuild,
  use: (archive: AsyncGenerator<Buffer>, progress: (detail: string) => void) => Promise<void>,
): Promise<void> {
  const work = path.resolve(cacheOf(given.stateDirectory), '.build-node');
  // The images that a user has loaded must not be published.
  const hasLoaded = existsSync(path.join(layoutOf(given.stateDirectory), 'loaded'));
  const build = hasLoaded ? { ...given, stateDirectory: work } : given;
  await removePath(work);
  try {
    const layout = await buildImages(build);
    await build.progress.phase('node image built', async (detail) => {
      await unpackImages(cacheOf(build.stateDirectory), layout, detail);
      const image = await writeImage(build, work);
      await use(dockerArchive(image, await image.refs()), detail);
    });
  } finally {
    await removePath(work);
  }
}
