/** Looks at a cluster's images, as the user sees them and on the nodes' disks. Each sample image has a file /id. */
import type { ListedImage } from '../../../pkg/cluster/images/list-images.ts';
import { clustersDirectory, type User } from './user.ts';

/**
 * Returns what each name of the user's means, given the samples' texts by image ID. Throws unless all nodes have that
 * image under that name.
 */
export async function userImages(
  user: User,
  cluster: string,
  samples: ReadonlyMap<string, string>,
): Promise<Readonly<Record<string, string>>> {
  const listed = JSON.parse(
    await user.must('image', 'list', '--all', '--name', cluster, '-o', 'json'),
  ) as ListedImage[];
  const allNodes = [...new Set(listed.flatMap(({ nodes }) => nodes))];
  const ofUser = listed.filter(({ source }) => source !== 'built-in' && source !== 'replaced');
  for (const { name, nodes } of ofUser) expect({ name, nodes }).toEqual({ name, nodes: allNodes });
  return Object.fromEntries(
    ofUser.map(({ name, id }) => [name.replace('docker.io/library/', ''), samples.get(id) ?? id]),
  );
}

/** Returns the sorted texts of the samples that each node has unpacked. */
export async function unpackedImages(user: User, cluster: string): Promise<Readonly<Record<string, string[]>>> {
  const script = `cd "$1"
    for node in *; do
      echo "$node" $(for snapshot in "$node"/var-lib/containerd/*/snapshots/*; do
        [ ! -L "$snapshot" ] || snapshot=../layers/$(basename "$(readlink "$snapshot")")
        [ ! -f "$snapshot/fs/id" ] || awk 1 "$snapshot/fs/id"
      done | sort)
    done`;
  const lines = (await user.laptop.root(script, `${clustersDirectory}/${cluster}/sandbox/nodes`)).trim().split('\n');
  return Object.fromEntries(lines.map((line) => line.split(' ')).map(([node = '', ...texts]) => [node, texts]));
}
