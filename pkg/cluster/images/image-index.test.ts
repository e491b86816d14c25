import { Readable } from 'node:stream';
import { SimulatedHost } from '../../base/testing/simulated-host/simulated-host.ts';
import type { ImageIndex } from './image-index.ts';
import { decodeIndex, imageName, loadedAnnotation } from './oci/layout-index.ts';

const host = new SimulatedHost();
/** The digest of each image that containerd has. */
let images: Map<string, string>;
let index: ImageIndex;

async function startIndex(): Promise<ImageIndex> {
  const started = new (await import('./image-index.ts')).ImageIndex('/layout');
  await started.start();
  return started;
}

function published(): readonly string[] {
  const rows = decodeIndex(host.files.read('/layout/index.json'));
  return rows.map((row) => `${imageName(row)}${row.annotations?.[loadedAnnotation] ? ' (loaded)' : ''}`);
}

beforeEach(async () => {
  host.boot(0);
  host.lines = [];
  images = new Map([['pause:1', 'sha256:1']]);
  host.program = async ({ argv, input }) => {
    const [verb, from = '', to = ''] = argv.slice(4);
    if (verb === 'import') {
      const name = String(await input);
      if (name === 'damaged') return { code: 1, stderr: 'unexpected EOF' };
      images.set(name, 'sha256:2');
      return { stdout: `unpacking ${name} done` };
    }
    if (verb === 'tag' && !images.has(from)) return { code: 1, stderr: 'not found' };
    if (verb === 'tag') images.set(to, String(images.get(from)));
    if (verb === 'export') host.record(argv.slice(4).join(' '));
    const rows = [...images].map(
      ([name, digest]) => `${name} type ${digest} ${name === 'partial:1' ? 'incomplete' : 'complete'}`,
    );
    return { stdout: ['REF TYPE DIGEST STATUS', ...rows].join('\n') };
  };
  index = await startIndex();
});

test('built-in and loaded images are published, also after a restart, but pulled ones are not', async () => {
  expect(published()).toEqual(['pause:1']);
  images.set('pulled:1', 'sha256:3').set('pause@sha256:1', 'sha256:1');
  await index.add(Readable.from(['app:1']));
  await index.name([{ from: 'pause:1', to: 'pause:2' }]);
  const restarted = await startIndex();
  expect(published()).toEqual(['pause:1', 'app:1 (loaded)', 'pause:2 (loaded)']);
  expect(restarted.builtIn()).toEqual(['pause:1']);
  expect(await restarted.own()).toEqual(['pulled:1', 'app:1', 'pause:2']);
  expect([...host.files.contents('/layout').keys()]).toContainEqual(
    expect.stringContaining('blobs -> /var/lib/containerd'),
  );
});

test("containerd's errors are reported", async () => {
  expect(await index.add(Readable.from(['damaged']))).toEqual({ ok: false, text: 'unexpected EOF' });
  await expect(index.name([{ from: 'missing:1', to: 'app:1' }])).rejects.toThrow('not found');
});

test('an export leaves out incomplete images, and returns their names', async () => {
  images.set('partial:1', 'sha256:4');
  expect(await index.export('/first.tar', ['pause:1', 'partial:1'])).toEqual(['partial:1']);
  expect(await index.export('/second.tar', ['partial:1'])).toEqual(['partial:1']);
  expect(host.lines).toEqual(['export --local /first.tar pause:1']);
});
