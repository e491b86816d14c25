import { getContainerRuntimeClient } from 'testcontainers';
import { volumeName } from '../../../pkg/cluster/drivers/docker/container-config.ts';
import { inputsLabel } from '../../../pkg/cluster/drivers/docker/image-names.ts';
import { officialImage } from '../../../pkg/cluster/drivers/docker/pull-image.ts';

/** Returns a function that removes the images and the volume that Coxswain has added to the engine since this call. */
export async function rememberEngine(): Promise<() => Promise<void>> {
  const { dockerode } = (await getContainerRuntimeClient()).container;
  const hasVolume = async (): Promise<boolean> =>
    (await dockerode.listVolumes()).Volumes.some(({ Name }) => Name === volumeName);
  const imageNames = async (): Promise<readonly string[]> => {
    const filters = [{ label: [inputsLabel] }, { reference: [officialImage] }];
    const images = await Promise.all(
      filters.map((filter) => dockerode.listImages({ filters: JSON.stringify(filter) })),
    );
    return images.flat().flatMap(({ RepoTags }) => RepoTags ?? []);
  };
  const hadVolume = await hasVolume();
  const earlierNames = new Set([...(await imageNames()), '<none>:<none>']);

  return async () => {
    // Without force, the engine keeps what a container uses.
    for (const name of await imageNames()) {
      if (!earlierNames.has(name)) await dockerode.getImage(name).remove();
    }
    if (!hadVolume && (await hasVolume())) await dockerode.getVolume(volumeName).remove();
  };
}
