/** Commands that manage the images of a running cluster. */
import { advice, coxswain } from '../../pkg/base/advice.ts';
import { OptionError } from '../../pkg/base/option-error.ts';
import { paddedColumns } from '../../pkg/base/padded-columns.ts';
import { buildCacheLimit } from '../../pkg/cluster/builder/build-options.ts';
import type { ListedImage } from '../../pkg/cluster/images/list-images.ts';
import { describeLoaded } from '../../pkg/cluster/images/load-images.ts';
import { formatBytes } from '../../pkg/cluster/images/oci/oci.ts';
import type { CommandLine } from './command-line.ts';
import { selectCluster } from './select-cluster.ts';
import type { Session } from './session.ts';

export async function load(line: CommandLine, session: Session): Promise<void> {
  // Accept kind's syntax: "load docker-image app:1".
  const sources = line.args.slice(/^(docker-image|image-archive)$/.test(line.args[0] ?? '') ? 1 : 0);
  if (sources.length === 0) throw new OptionError(advice`specify an image, for example ${coxswain('load', 'app:1')}`);
  const { cluster } = selectCluster(line, session);
  session.write(describeLoaded(await session.interruptibly(() => cluster.service.loadImages({ sources }))));
}

function imageTable(images: readonly ListedImage[], allImages: readonly ListedImage[]): string {
  const allNodes = new Set(allImages.flatMap(({ nodes }) => nodes));
  const nodesCell = (nodes: readonly string[]): string => {
    if (nodes.length === 0) return 'none';
    return nodes.length === allNodes.size ? 'all' : nodes.join(',');
  };
  const rows = images.map(({ name, id, bytes, source, nodes }) => [
    // A digest would double the width of the table.
    name.replace(/(sha256:[0-9a-f]{12})[0-9a-f]+$/, '$1...'),
    id.replace('sha256:', '').slice(0, 12),
    formatBytes(bytes),
    source,
    nodesCell(nodes),
  ]);
  return paddedColumns([['NAME', 'ID', 'SIZE', 'SOURCE', 'NODES'], ...rows], { widthMin: 0 });
}

export async function listImages(line: CommandLine, session: Session): Promise<void> {
  const format = line.choice('output', ['json', 'name']);
  // Another command may keep this one waiting, and that message must not get into the list.
  session.printsToStandardError = true;
  const allImages = await selectCluster(line, session).cluster.service.listImages();
  const images = line.boolean('all') === true ? allImages : allImages.filter(({ source }) => source !== 'built-in');
  if (format === 'json') session.write(`${JSON.stringify(images, undefined, 2)}\n`);
  else if (format === 'name') session.write([...new Set(images.map(({ name }) => `${name}\n`))].join(''));
  else session.write(imageTable(images, allImages));
}

export async function tagImage(line: CommandLine, session: Session): Promise<void> {
  const [reference, newName] = line.args;
  if (reference === undefined || newName === undefined) {
    throw new OptionError(
      advice`specify an image and its new name, for example ${coxswain('image tag', 'app:dev', 'app:1')}`,
    );
  }
  const { cluster } = selectCluster(line, session);
  session.write(describeLoaded([await session.interruptibly(() => cluster.service.tagImage({ reference, newName }))]));
}

export async function removeImages(line: CommandLine, session: Session): Promise<void> {
  if (line.args.length === 0)
    throw new OptionError(advice`specify an image, for example ${coxswain('image remove', 'app:1')}`);
  const { cluster } = selectCluster(line, session, undefined, { losesData: true });
  const params = { references: line.args, force: line.boolean('force') === true };
  for (const { name, isStillNeeded } of await session.interruptibly(() => cluster.service.removeImages(params))) {
    session.write(`removed: ${name}\n`);
    if (isStillNeeded) session.write('  its files stay until no pod needs them\n');
  }
}

export async function pruneImages(line: CommandLine, session: Session): Promise<void> {
  const { cluster, host } = selectCluster(line, session, undefined, { losesData: true });
  const cacheBytesMax = buildCacheLimit(host.env);
  const { names, bytes } = await session.interruptibly(() => cluster.service.pruneImages({ cacheBytesMax }));
  for (const name of names) session.write(`removed: ${name}\n`);
  const summary = `Freed ${formatBytes(bytes)} of layers, and their unpacked copies.`;
  session.write(`${names.length === 0 ? 'The cluster has no unused images.' : summary}\n`);
}
