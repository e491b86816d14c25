import { existsSync, readFileSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { resolveInRoot } from '../../base/files/resolve-in-root.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { Layer } from '../images/oci/layer.ts';
import { imageName } from '../images/oci/layout-index.ts';
import type { StoredLayer } from '../images/oci/oci-layout.ts';
import {
  addBusybox,
  addMergedUsr,
  addSystemFiles,
  buildIfChanged,
  pathVariable,
  tryInLayer,
  type ImageBuildContext,
} from './image-build.ts';
import { fetchedNames, fetchPackages, missingRelease } from './fetch-packages.ts';
import { finishAll } from '../host/in-parallel.ts';
import { hostArchitecture } from '../host/architecture.ts';
import { pinnedGroup, type PackageGroup } from './package-list.ts';
import { copyFromRoot, copyToLayer, librariesOf, libraryDirectory } from './rootfs-files.ts';
import { withoutRetries } from './package-sources.ts';
import { unpackPackages } from './unpack-packages.ts';
import { cacheFiles } from '../model/state/layout.ts';

/**
 * The Debian releases whose nginx is packaged, oldest first, with additional tags. Debian no longer publishes the
 * versions that tutorials use, so an available version stands in for each. Versions that tutorials upgrade between
 * (1.14.2 to 1.16.1, 1.15.12 to 1.16.0) stay distinct. The Server header shows the real version. Only an offline
 * cluster uses these tags: see `hasNamedVersion`.
 */
const nginxSuites = [
  { suite: 'bullseye', aliases: ['1.14.2', '1.14', '1.15.12'] },
  { suite: 'bookworm', aliases: ['1.16.0', '1.16.1'] },
  { suite: 'trixie', aliases: ['latest'] },
] as const;

/** The libraries that nginx and bash load in any of these releases. */
const nginxLibraries = [
  ...['libc.so.6', 'libdl.so.2', 'libpthread.so.0', 'libm.so.6', 'librt.so.1', 'libnss_files.so.2', 'libnss_dns.so.2'],
  ...['libresolv.so.2', 'libcrypt.so.1', 'libpcre.so.3', 'libpcre2-8.so.0', 'libssl.so.1.1', 'libcrypto.so.1.1'],
  ...['libssl.so.3', 'libcrypto.so.3', 'libz.so.1', 'libzstd.so.1', 'libtinfo.so.6'],
];

/** Maps each available release to its additional tags. A release takes over those of older, unavailable ones. */
export function nginxTags(isAvailable: (suite: string) => boolean): ReadonlyMap<PackageGroup, readonly string[]> {
  const tags = new Map<PackageGroup, readonly string[]>();
  let inherited: readonly string[] = [];
  for (const { suite, aliases } of nginxSuites) {
    if (isAvailable(suite)) tags.set(suite, [...inherited, ...aliases]);
    inherited = tags.has(suite) ? [] : [...inherited, ...aliases];
  }
  return tags;
}

export function buildBusyboxImages(context: ImageBuildContext): Promise<void> {
  const { layout, busybox } = context;
  const addImage = async (tags: readonly string[], executable: string): Promise<void> => {
    const layer = new Layer();
    addSystemFiles(layer);
    addBusybox(layer, 'bin', { ...busybox, executable });
    const names = tags.map((tag) => `docker.io/library/busybox:${tag}`);
    await layout.addImage(names, { Cmd: ['sh'], Env: ['PATH=/bin'] }, [await layout.addLayer(layer)]);
  };
  return buildIfChanged(context, 'busybox', [], async () => {
    await addImage(['1.37', '1.35', '1.35.0', 'latest'], busybox.executable);
    await addImage(['1.28'], busybox.legacyExecutable ?? busybox.executable);
  });
}

function nginxLayer(packages: string, config: Readonly<Record<string, Buffer>>, context: ImageBuildContext): Layer {
  // Releases before Debian 13 install some files outside /usr.
  const find = (name: string): string | undefined =>
    [name, name.replace(/^usr\//, '')].map((each) => resolveInRoot(packages, each)).find((file) => existsSync(file));
  const layer = new Layer();
  addSystemFiles(layer);
  addMergedUsr(layer);
  const libraries = [hostArchitecture().loader, ...nginxLibraries].map((name) => `${libraryDirectory()}/${name}`);
  for (const name of ['usr/sbin/nginx', 'usr/bin/bash', ...libraries]) {
    const source = find(name);
    if (source !== undefined) copyToLayer(layer, name, source);
  }
  for (const name of ['etc/nginx/mime.types', 'usr/share/nginx/html/index.html'])
    layer.addCopy(name, resolveInRoot(packages, name));
  for (const [name, content] of Object.entries(config)) layer.addFile(name, content);
  layer.addDirectory('var/lib/nginx');
  layer.addSymlink('var/log/nginx/access.log', '/dev/stdout');
  layer.addSymlink('var/log/nginx/error.log', '/dev/stderr');
  addBusybox(layer, 'usr/bin', context.busybox);
  return layer;
}

/** Tutorials run curl in nginx pods. Tools that copy files need GNU tar, which exits at the end of the archive. */
const nginxTools = ['curl', 'tar'];

/** The tools are those of the nodes, with their own loader and libraries, so one layer serves all Debian releases. */
async function buildToolsLayer({ rootfs, layout }: ImageBuildContext): Promise<StoredLayer> {
  const directory = 'usr/lib/tools';
  const programs = nginxTools.map((tool) => `usr/bin/${tool}`);
  const { loader } = hostArchitecture();
  const layer = new Layer();
  for (const name of [...programs, `${libraryDirectory()}/${loader}`, ...(await librariesOf(rootfs, programs))]) {
    copyToLayer(layer, `${directory}/${path.basename(name)}`, resolveInRoot(rootfs, name));
  }
  for (const tool of nginxTools) {
    const script = `#!/bin/sh\nexec /${directory}/${loader} --library-path /${directory} /${directory}/${tool} "$@"\n`;
    layer.addFile(`usr/bin/${tool}`, script, 0o755);
  }
  copyFromRoot(layer, rootfs, ['etc/ssl/certs/ca-certificates.crt']);
  return layout.addLayer(layer);
}

async function buildNginxImage(
  context: ImageBuildContext,
  suite: PackageGroup,
  aliases: readonly string[],
  toolsLayer: () => Promise<StoredLayer>,
): Promise<void> {
  const { cache, deployDirectory, layout, work, sources } = context;
  const debs = path.join(cacheFiles.debs.pathIn(cache), suite);
  const files = fetchedNames(debs);
  const version = files.map((name) => /^nginx(?:-light)?_([\d.]+)-/.exec(name)?.[1]).find(Boolean);
  const fix = `delete ${debs} and run the command again`;
  if (version === undefined) throw new ClusterError('bad-file', `${debs} has no nginx package`, fix);
  const tags = [version, version.replace(/\.\d+$/, ''), ...aliases];
  const config = {
    'etc/nginx/nginx.conf': readFileSync(path.join(deployDirectory, 'images/nginx.conf')),
    'etc/nginx/conf.d/default.conf': readFileSync(path.join(deployDirectory, 'images/nginx-default.conf')),
  };
  const names = tags.map((tag) => `docker.io/library/nginx:${tag}`);
  const wasBuilt = (await layout.refs()).some((image) => imageName(image) === names[0]);
  const inputs = [...tags, ...files, ...nginxTools, ...Object.values(config), path.basename(context.rootfs)];
  const building = buildIfChanged(context, `nginx-${version}`, inputs, async () => {
    // The packages may have been discarded.
    const group = pinnedGroup(deployDirectory, suite);
    if (!(await fetchPackages(debs, group, wasBuilt ? withoutRetries(sources) : sources, () => undefined)))
      throw missingRelease(suite, sources);
    const packages = path.join(work, suite);
    await mkdir(packages);
    await unpackPackages(
      fetchedNames(debs).map((name) => path.join(debs, name)),
      packages,
    );
    const layer = nginxLayer(packages, config, context);
    await tryInLayer(context, layer, ['/usr/sbin/nginx', '-v'], fix);
    await layout.addImage(
      names,
      {
        Cmd: ['nginx', '-g', 'daemon off;'],
        ExposedPorts: { '80/tcp': {} },
        StopSignal: 'SIGQUIT',
        Env: [pathVariable, `NGINX_VERSION=${version}`],
      },
      [await layout.addLayer(layer), await toolsLayer()],
    );
  });
  await building.catch((err: unknown) => {
    // A host that cannot reach Debian's mirror keeps the image that it has.
    if (!wasBuilt || !(err instanceof ClusterError) || err.code !== 'command-failed') throw err;
    context.progress(`nginx ${version} is not updated: ${err.message}`);
  });
}

export async function buildNginxImages(context: ImageBuildContext): Promise<void> {
  const tags = nginxTags((suite) => existsSync(path.join(cacheFiles.debs.pathIn(context.cache), suite, '.complete')));
  let tools: Promise<StoredLayer> | undefined;
  const toolsLayer = (): Promise<StoredLayer> => (tools ??= buildToolsLayer(context));
  await finishAll([...tags].map(([suite, aliases]) => buildNginxImage(context, suite, aliases, toolsLayer)));
}
