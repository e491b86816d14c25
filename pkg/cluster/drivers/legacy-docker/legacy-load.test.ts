import { replaceExports } from '../../../base/testing/simulated-host/simulated-host.ts';
import { stub } from '../../../base/testing/stub.ts';
import { FakeNode } from '../../testing/fake-node.ts';

const image = { name: 'docker.io/library/app:1' };
const progress = jest.fn();

replaceExports('images/oci/blob-stores', { targetOfImage: () => ({ digest: 'new' }) });
replaceExports('images/ctr-tables', { listedImages: (digest: string) => (digest === '' ? [] : [{ digest }]) });
replaceExports('images/oci/layout-index', { imageName: () => image.name });
replaceExports('images/oci/image-archives', { ociArchive: () => [] });
replaceExports('images/load-images', {
  withStagedImages: (_sources: unknown, _options: unknown, use: (layout: object, images: object[]) => unknown) =>
    use({}, [image]),
  loadedImage: (_image: unknown, replacedOn: string[]) => ({ replacedOn }),
});

/** A node that has the image with this digest. */
const nodeWith = (name: string, digest: string): FakeNode => new FakeNode(name, () => ({ stdout: digest }));

async function load(...nodes: object[]): Promise<unknown> {
  const { loadIntoContainers } = await import('./legacy-load.ts');
  return loadIntoContainers(['app.tar'], stub(nodes), stub({ progress }));
}

test('reports only the nodes on which the name pointed to another image', async () => {
  expect(await load(nodeWith('m', 'new'), nodeWith('w1', 'old'), nodeWith('w2', ''))).toEqual([{ replacedOn: ['w1'] }]);
  expect(progress).toHaveBeenCalledWith('copying to m, w1, w2');
});

test('names each node that did not receive the image', async () => {
  const full = new FakeNode('w2', (command) => (command.includes('import') ? { code: 1, stderr: 'disk full' } : {}));
  await expect(load(nodeWith('m', ''), { name: 'w1', isUp: false }, full)).rejects.toThrow(
    /images: w1: the node is not running; w2: .*disk full$/,
  );
});
