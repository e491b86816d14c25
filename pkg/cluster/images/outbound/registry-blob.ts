import { advice, coxswain } from '../../../base/advice.ts';
import { errorMessage } from '../../../base/errors.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { writeBlob } from '../oci/blob-writer.ts';
import { registryQueries, requestContent, type RegistryAccess, type RegistryQuery } from './registry-requests.ts';

const timeoutMs = 3_600_000;
const stalledMsMax = 60_000;

async function download(query: RegistryQuery, digest: string, directory: string): Promise<void> {
  const response = await requestContent('GET', query);
  if (response.statusCode !== 200) {
    throw new Error(`${query.url.host} responded with ${response.resume().statusCode}`);
  }
  response.setTimeout(stalledMsMax, () => response.destroy(new Error(`${query.url.host} has stopped sending`)));
  if ((await writeBlob(directory, response, digest)).digest !== digest) {
    throw new Error(`${query.url.host} has sent other content`);
  }
}

/** Downloads a blob of the image with this full name into `directory`, from a mirror or from the image's registry. */
export async function downloadBlob(
  name: string,
  digest: string,
  directory: string,
  access: RegistryAccess,
): Promise<void> {
  let problem = 'the cluster is offline';
  for (const query of await registryQueries(name, `blobs/${digest}`, access, AbortSignal.timeout(timeoutMs))) {
    try {
      return await download(query, digest, directory);
    } catch (err) {
      problem = errorMessage(err);
    }
  }
  const fix = advice`let a pod pull the image, or run ${coxswain('prune')} and pull it again`;
  throw new ClusterError('command-failed', `cannot download the layer ${digest} of ${name}: ${problem}`, fix);
}
