import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import type Docker from 'dockerode';
import manifest from '../../../../package.json' with { type: 'json' };
import { formerImageTag } from '../../../base/kubernetes-version.ts';
import type { Installation } from '../../host/package-directory.ts';
import { bundleRelease } from '../../rootfs/bundle-files.ts';
import { removeIfUnused } from './engine.ts';

/** The image that was built last. No public registry can serve this name. */
export const localImage = 'localhost/coxswain:latest';
/** Releases up to 3.0.0 also gave it this name. */
export const formerImage = `coxswain/node:${formerImageTag}`;
/** The image and its containers have this label. Its value is the result of `imageInputs`. */
export const inputsLabel = 'io.coxswain.inputs';

interface Manifest {
  readonly version: string;
  readonly repository?: string | { readonly url: string };
}

/** Returns a hash of what the image is built from. It is the same for each architecture. */
export async function imageInputs({ deployDirectory, bundle }: Installation): Promise<string> {
  const hash = createHash('sha256').update((await bundleRelease(bundle)) ?? readFileSync(bundle));
  // The npm archive has no tests, and no hidden files such as .DS_Store.
  for (const directory of ['images', 'node', 'node/docker', 'node/tools'].map((name) =>
    path.join(deployDirectory, name),
  ))
    for (const file of readdirSync(directory)
      .filter((name) => !name.startsWith('.'))
      .sort()
      .map((name) => path.join(directory, name)))
      if (!file.endsWith('.test.ts') && statSync(file).isFile()) hash.update(readFileSync(file));
  return hash.digest('hex').slice(0, 12);
}

/** The release workflow pushes the image under this name. It is local until package.json names a repository. */
export function nodeImageName(inputs: string, { version, repository = '' }: Manifest = manifest): string {
  const url = typeof repository === 'string' ? repository : repository.url;
  const name = /^(?:github:|(?:[\w+]+:\/\/)?(?:git@)?github\.com[/:])?(?!OWNER\/)([\w-]+\/[\w.-]+?)(?:\.git)?\/?$/.exec(
    url,
  )?.[1];
  return `${name === undefined ? 'localhost/coxswain' : `ghcr.io/${name.toLowerCase()}`}:${version}-${inputs}`;
}

/**
 * Removes the node images that no container uses. A user's image that extends one inherits its label, so the name
 * decides. With force, Podman would also remove the containers of other clusters.
 */
export async function removeNodeImages(docker: Pick<Docker, 'getImage' | 'listImages'>): Promise<void> {
  // Podman puts a registry before a name that has none.
  const repositoryOf = (name: string): string => name.replace(/^(localhost|docker\.io)\/|:[^:]*$/g, '');
  const own = [localImage, formerImage, nodeImageName('')].map(repositoryOf);
  const labeled = await docker.listImages({ filters: JSON.stringify({ label: [inputsLabel] }) });
  const names = labeled.flatMap(({ Id, RepoTags }) => {
    const tags = RepoTags?.filter((tag) => tag !== '<none>:<none>') ?? [];
    return tags.length === 0 ? [Id] : tags.filter((tag) => own.includes(repositoryOf(tag)));
  });
  for (const name of names) await removeIfUnused(docker.getImage(name));
}
