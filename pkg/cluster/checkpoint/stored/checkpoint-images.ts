import { advice, coxswain } from '../../../base/advice.ts';
import { parseJsonObject } from '../../../base/json.ts';
import type { ApiObject } from '../../../client/resource.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { userKinds, type ImageUser } from '../../images/retention/image-users.ts';
import { CheckpointFiles } from './checkpoint-files.ts';
import { EtcdEntry } from './etcd-store.ts';
import { entriesIn, type StoreEntry } from './object-store.ts';

/** An entry of etcd decodes its value only on demand, so it can hold that of either store. */
const anyStore = { decode: (key: string, value: Buffer): StoreEntry => new EtcdEntry(key, value) };

/** Returns undefined if the value is encrypted. A quick cluster wraps each object. */
function storedObject(entry: StoreEntry): ApiObject | undefined {
  return (parseJsonObject(entry.encode().toString())?.['object'] ?? entry.object) as ApiObject | undefined;
}

/** Returns the pods and workloads of all checkpoints in a directory. They can name images that no node had yet. */
export async function checkpointImageUsers(directory: string): Promise<readonly ImageUser[]> {
  const files = new CheckpointFiles(directory);
  const users: ImageUser[] = [];
  for (const name of await files.listNames()) {
    const { entries } = await files.load(name, anyStore);
    for (const kind of userKinds) {
      const { plural } = kind.resource;
      for (const entry of entriesIn(entries, plural === 'replicationcontrollers' ? 'controllers/' : `${plural}/`)) {
        const object = storedObject(entry);
        if (object === undefined) {
          const problem = `the ${plural} of the checkpoint "${name}" are encrypted, so its images are unknown`;
          throw new ClusterError(
            'command-failed',
            problem,
            advice`delete the checkpoint, or use ${coxswain('image remove')}`,
          );
        }
        users.push(...kind.users(object));
      }
    }
  }
  return users;
}
