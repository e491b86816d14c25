import { readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import path from 'node:path';
import { emulatedVersionVariable } from '../../base/flags/emulated-version-flag.ts';
import {
  formerImageTag,
  gitVersionOf,
  kubernetesVersions,
  unversionedImageTag,
} from '../../base/kubernetes-version.ts';
import { zoneDirectory } from '../../base/time-zones/system-zones.ts';
import { Layer } from '../images/oci/layer.ts';
import { imageName, type LayoutImage } from '../images/oci/layout-index.ts';
import { linkOrCopy, type ContainerConfig, type StoredLayer } from '../images/oci/oci-layout.ts';
import { blobFile } from '../images/oci/oci.ts';
import { isBuiltComponent } from '../images/store/built-in-images.ts';
import { pauseImage } from '../model/contracts/topology.ts';
import { addCoxswainCommand, bundleRelease, provideNodeCommands } from './bundle-files.ts';
import {
  addBusybox,
  addMergedUsr,
  addSystemFiles,
  buildIfChanged,
  pathVariable,
  tryInLayer,
  type ImageBuildContext,
} from './image-build.ts';
import { hostArchitecture } from '../host/architecture.ts';
import { copyFromRoot, librariesOf, libraryDirectory } from './rootfs-files.ts';
import { nodejsDataFiles } from './nodejs.ts';
import { finishAll } from '../host/in-parallel.ts';
import { cacheFiles } from '../model/state/layout.ts';
import { hasContent } from '../model/state/stored-file.ts';

const node = 'usr/local/bin/node';
const networkTools = [
  ...['xtables-legacy-multi', 'xtables-nft-multi', 'nft', 'conntrack', 'tc', 'ipset', 'ipvsadm'].map(
    (name) => `usr/sbin/${name}`,
  ),
  'usr/bin/ip',
];
/** These commands run on nodes and not in pods. In the image, the combined bundle starts them, more slowly. */
const nodeOnlyCommands = new Set(
  'cri-docker crictl dashboard-server etcdctl internal journalctl kubeadm kubelet single-node systemctl'.split(' '),
);

export function componentVersion(): string {
  return process.env['COXSWAIN_VERSION'] || unversionedImageTag;
}

export function buildPauseImage(context: ImageBuildContext): Promise<void> {
  const { deployDirectory, layout } = context;
  const name = process.arch === 'arm64' ? 'pause-arm64.elf.base64' : 'pause.elf.base64';
  const executable = Buffer.from(readFileSync(path.join(deployDirectory, 'images', name), 'utf8'), 'base64');
  return buildIfChanged(context, 'pause', [executable], async () => {
    const layer = new Layer();
    layer.addFile('pause', executable, 0o755);
    const config = { Entrypoint: ['/pause'], WorkingDir: '/', Env: ['PATH=/'] };
    await layout.addImage([pauseImage], config, [await layout.addLayer(layer)]);
  });
}

/** Lists the executables and libraries of the base layer, apart from Node.js itself. */
async function baseLayerBinaries(rootfs: string): Promise<readonly string[]> {
  const roots = [...networkTools, `${libraryDirectory()}/libjemalloc.so.2`];
  return [
    ...roots,
    `${libraryDirectory()}/${hostArchitecture().loader}`,
    ...(await librariesOf(rootfs, [...roots, node])),
  ];
}

function addIptables(layer: Layer, rootfs: string): void {
  const extensions = `${libraryDirectory()}/xtables`;
  for (const entry of readdirSync(path.join(rootfs, extensions), { withFileTypes: true })) {
    const name = `${extensions}/${entry.name}`;
    if (entry.isSymbolicLink()) layer.addSymlink(name, readlinkSync(path.join(rootfs, name)));
    else layer.addCopy(name, path.join(rootfs, name));
  }
  for (const family of ['iptables', 'ip6tables'])
    for (const verb of ['', '-save', '-restore']) {
      layer.addSymlink(`usr/sbin/${family}${verb}`, 'xtables-nft-multi');
      for (const backend of ['nft', 'legacy'])
        layer.addSymlink(`usr/sbin/${family}-${backend}${verb}`, `xtables-${backend}-multi`);
    }
}

/** The names of zones start with a capital. The other files are tables, and a link to the host's zone. */
function zoneFiles(rootfs: string): readonly string[] {
  const names = readdirSync(path.join(rootfs, zoneDirectory), { recursive: true, encoding: 'utf8' });
  return names
    .filter((name) => /^[A-Z]/.test(name))
    .map((name) => `${zoneDirectory}/${name}`)
    .filter((file) => statSync(path.join(rootfs, file)).isFile())
    .toSorted();
}

/** Builds the layer with Node.js, the time zones and the network tools. Returns undefined if the cache has it. */
async function buildBaseLayer(context: ImageBuildContext): Promise<StoredLayer | undefined> {
  const { cache, rootfs, layout } = context;
  if (!hasContent(cacheFiles.baseLayer.pathIn(cache)))
    await rm(path.join(cache, 'coxswain-base.inputs'), { force: true });
  let stored: StoredLayer | undefined;
  await buildIfChanged(context, 'coxswain-base', [path.basename(rootfs), zoneDirectory], async () => {
    const layer = new Layer();
    addSystemFiles(layer);
    addMergedUsr(layer);
    copyFromRoot(layer, rootfs, [node, ...(await baseLayerBinaries(rootfs)), ...nodejsDataFiles(rootfs)]);
    copyFromRoot(layer, rootfs, zoneFiles(rootfs));
    addIptables(layer, rootfs);
    addBusybox(layer, 'usr/bin', context.busybox);
    await tryInLayer(context, layer, [`/${node}`, '--version'], `delete ${rootfs} and run the command again`);
    stored = await layout.addLayer(layer);
    await linkOrCopy(blobFile(layout.blobs, stored.descriptor.digest), cacheFiles.baseLayer.pathIn(cache));
  });
  return stored;
}

async function ingressLayer({ rootfs, deployDirectory }: ImageBuildContext): Promise<Layer> {
  const [libraries, inBase] = await Promise.all([librariesOf(rootfs, ['usr/sbin/haproxy']), baseLayerBinaries(rootfs)]);
  const layer = new Layer();
  copyFromRoot(layer, rootfs, ['usr/sbin/haproxy', ...libraries.filter((name) => !inBase.includes(name))]);
  layer.addCopy('usr/local/bin/run-haproxy', path.join(deployDirectory, 'images/haproxy.sh'), 0o755);
  return layer;
}

function isOfEarlierBuild(image: LayoutImage): boolean {
  const name = imageName(image);
  return isBuiltComponent(image) && (/-[0-9a-f]{10}$/.test(name) || name.endsWith(`:${formerImageTag}`));
}

/** Compresses the upper layers while the base layer is built. */
async function buildOnBaseLayer(context: ImageBuildContext, newBase: Promise<StoredLayer | undefined>): Promise<void> {
  const { cache, bundle, deployDirectory, layout } = context;
  const compiled = await provideNodeCommands(cache, bundle);
  const [version, release] = [componentVersion(), await bundleRelease(bundle)];
  // kubeadm asks for the tag with its own release.
  const suffix = release === undefined ? '' : `-${release}`;
  const addImage = async (name: string, config: ContainerConfig, layers: readonly StoredLayer[]): Promise<void> => {
    const names = [...new Set([name, name + suffix])];
    await layout.addImage(names, { ...config, Env: [pathVariable] }, layers);
  };
  const files = compiled.files.filter((file) => !nodeOnlyCommands.has(path.parse(file).name));
  const scripts = ['coxswain.sh', 'haproxy.sh'].map((name) => path.join(deployDirectory, 'images', name));
  const inputs = [
    path.basename(path.dirname(compiled.bundle)),
    version,
    ...(await Promise.all(scripts.map((file) => readFile(file)))),
  ];
  await buildIfChanged(context, 'coxswain', inputs, async () => {
    const commands = new Layer();
    addCoxswainCommand(commands, deployDirectory, { ...compiled, files });
    const [upper, ingress] = [await layout.addLayer(commands), await layout.addLayer(await ingressLayer(context))];
    const layers = [(await newBase) ?? (await layout.addLayerFile(cacheFiles.baseLayer.pathIn(cache))), upper];
    await layout.removeRefs(isOfEarlierBuild);
    const config = { Entrypoint: ['coxswain'], Env: [pathVariable] };
    await layout.addImage([`docker.io/library/coxswain:${version}`], config, layers);
    // Nodes have the image of each version, so that an upgrade does not depend on their registry configuration.
    for (const kubernetesVersion of kubernetesVersions) {
      const name = `docker.io/library/coxswain:${gitVersionOf(kubernetesVersion)}${suffix}`;
      const variables = [pathVariable, `${emulatedVersionVariable}=${kubernetesVersion}`];
      await layout.addImage([name], { ...config, Env: variables }, layers);
    }
    await addImage(
      'registry.k8s.io/coredns/coredns:v1.14.7',
      { Entrypoint: ['coxswain', 'cluster-dns'], WorkingDir: '/', ExposedPorts: { '53/tcp': {}, '53/udp': {} } },
      layers,
    );
    await addImage(`docker.io/library/coxswain-ingress:${version}`, { Entrypoint: ['run-haproxy'] }, [
      ...layers,
      ingress,
    ]);
  });
}

/** Builds the control plane image, the same layers under the name of CoreDNS, and the ingress controller's image. */
export async function buildComponentImages(context: ImageBuildContext): Promise<void> {
  const newBase = buildBaseLayer(context);
  await finishAll([newBase, buildOnBaseLayer(context, newBase)]);
}
