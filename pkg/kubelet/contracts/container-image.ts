import type { Container } from '../../cri/client/messages.ts';
import type { ContainerRuntime } from './container-runtime.ts';

/** A container's status names its image by a digest, which is lost when the tag moves. A listing has the image's ID. */
export async function findImageId(
  cri: Pick<ContainerRuntime, 'listContainers'>,
  { id, labels, imageRef }: Pick<Container, 'id' | 'labels' | 'imageRef'>,
): Promise<string> {
  return (await cri.listContainers(labels)).find((listed) => listed.id === id)?.imageRef ?? imageRef;
}
