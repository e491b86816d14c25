// A node with a single ID fakes every switch of the user. A container's own programs get that only on request, because
// a program that has dropped its privileges would keep them.
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { userSwitchFilter } from '../../base/single-id-filters.ts';
import { normalizeImage } from '../../cri/client/image-name.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import type { HostImages } from '../images/host-images.ts';
import { type IdRules, runsAllAsRoot } from '../pod/unmapped-ids.ts';

/** Names a seccomp program, which deploy/node/tools/crun-rootless adds to each process of the container. */
const filterAnnotation = 'coxswain.io/seccomp-filter';

export interface UserSwitchDeps {
  readonly security: IdRules;
  readonly builtInImages?: Pick<HostImages, 'builtIn'> | undefined;
}

/** The workers of nginx always switch users, and an offline cluster must be able to run its built-in image. */
async function isBuiltInNginx(
  { builtInImages }: UserSwitchDeps,
  container: Container,
  imageId: string,
): Promise<boolean> {
  const name = normalizeImage(container.image ?? '') ?? '';
  return name.startsWith('docker.io/library/nginx:') && (await builtInImages?.builtIn(name, imageId)) !== undefined;
}

/** Returns the annotations with which a container's switch to a user that the node lacks fails. */
export async function rejectUserSwitches(
  deps: UserSwitchDeps,
  { pod, podDir }: { readonly pod: Pod; readonly podDir: string },
  container: Container,
  imageId: string,
): Promise<Readonly<Record<string, string>>> {
  if (deps.security.mappedIds !== 1 || runsAllAsRoot(pod, deps.security)) return {};
  if (await isBuiltInNginx(deps, container, imageId)) return {};
  const file = path.join(podDir, `${container.name}.bpf`);
  await writeFile(file, userSwitchFilter(process.arch));
  return { [filterAnnotation]: file };
}
