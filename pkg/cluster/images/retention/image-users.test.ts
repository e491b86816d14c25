import type { ApiClient } from '../../../client/api-client.ts';
import { listImageUsers } from './image-users.ts';

const templateWith = (containers: unknown): object => ({ template: { spec: { containers } } });

test("former revisions need their images, and another controller's revision can have any content", async () => {
  const metadata = { namespace: 'default', name: 'app' };
  const objects: Readonly<Record<string, readonly object[]>> = {
    ReplicaSet: [{ metadata, spec: { replicas: 0, ...templateWith([{ image: 'of-deployment' }]) } }],
    ControllerRevision: [
      { metadata, data: { spec: templateWith([{ image: 'of-stateful-set' }]) } },
      { metadata, data: { spec: templateWith([{ image: 1 }]) } },
      { metadata, data: { spec: templateWith({}) } },
      { metadata, data: null },
    ],
  };
  const client = { list: async ({ kind }: { readonly kind: string }) => ({ items: objects[kind] ?? [] }) };
  expect(await listImageUsers(client as unknown as ApiClient)).toEqual([
    { image: 'of-deployment', object: 'ReplicaSet default/app', isActivePod: false },
    { image: 'of-stateful-set', object: 'ControllerRevision default/app', isActivePod: false },
  ]);
});
