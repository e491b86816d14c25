import type Docker from 'dockerode';
import { formerImage, localImage, removeNodeImages } from './image-names.ts';

test("a purge keeps a user's images that extend the node image, and never uses force", async () => {
  const labeled = [
    { Id: 'current', RepoTags: [localImage, `docker.io/${formerImage}`, 'registry.example/copy:1'] },
    { Id: 'extended', RepoTags: ['team/cluster-with-tools:1'] },
    { Id: 'replaced', RepoTags: ['<none>:<none>'] },
  ];
  const removed: unknown[] = [];
  const docker = {
    listImages: async () => labeled,
    getImage: (name: string) => ({ remove: async (options?: object) => removed.push(options ?? name) }),
  };
  await removeNodeImages(docker as unknown as Docker);
  expect(removed).toEqual([localImage, `docker.io/${formerImage}`, 'replaced']);
});
