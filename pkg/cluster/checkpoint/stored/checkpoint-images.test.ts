import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { CheckpointFiles } from './checkpoint-files.ts';
import { checkpointImageUsers } from './checkpoint-images.ts';
import type { SavedObjects } from './checkpoint-storage.ts';
import { EtcdEntry } from './etcd-store.ts';
import type { StoreEntry } from './object-store.ts';

const key = 'controllers/default/app';
const object = {
  apiVersion: 'v1',
  kind: 'ReplicationController',
  metadata: { namespace: 'default', name: 'app' },
  spec: { template: { spec: { containers: [{ name: 'app', image: 'app:1' }] } } },
};
const entryWithText = (text: string): StoreEntry => new EtcdEntry(key, Buffer.from(text));

async function savedImages(entry: StoreEntry): Promise<readonly string[]> {
  const directory = temporaryDirectory('checkpoint-images-');
  const saved: Partial<SavedObjects> = { entries: new Map([[key, entry]]) };
  await new CheckpointFiles(directory).save('first', saved as SavedObjects);
  return (await checkpointImageUsers(directory)).map(({ image }) => image);
}

test.each([
  ['etcd', entryWithText('').withObject(object)],
  ['a quick cluster', entryWithText(JSON.stringify({ object }))],
])('finds the images in a checkpoint of %s', async (_, entry) => {
  expect(await savedImages(entry)).toEqual(['app:1']);
});

test('fails if a workload is encrypted', async () => {
  await expect(savedImages(entryWithText('k8s:enc:aescbc:v1:key:data'))).rejects.toThrow(/are encrypted/);
});
