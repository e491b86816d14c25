/** Makes a name in FROM mean what it means in a pod, although Buildah prefers the images that it has. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { normalizeImage, withoutTag } from '../../cri/client/image-name.ts';
import { imageName, layoutImages } from '../images/oci/layout-index.ts';
import type { RegistryConfig } from '../state/formats.ts';
import { sandboxFiles } from '../state/layout.ts';
import type { BuildahImage } from './buildah-storage.ts';

/** An outdated image moves to this repository, so that the next pull can reuse its layers. */
export const outdatedRepository = 'outdated.invalid/coxswain-base-image';

/** Returns the registries of which a cluster may have images. Buildah has no mirror for all registries. */
export function clusterRegistries(root: string, { layout, network }: RegistryConfig): readonly string[] {
  const layouts = [layout, path.join(sandboxFiles.saved.pathIn(root), 'images')];
  const images = layouts.filter((directory) => existsSync(path.join(directory, 'index.json'))).flatMap(layoutImages);
  const port = network.localRegistryPort;
  const registries = new Set([
    'docker.io',
    ...images.map((image) => imageName(image).replace(/\/.*/, '')),
    ...(port === undefined ? [] : [`localhost:${port}`, `127.0.0.1:${port}`]),
  ]);
  // Other names cannot be a part of a repository's name.
  return [...registries].filter((registry) => /^[a-z0-9.-]+(:\d+)?$/.test(registry));
}

export interface OutdatedName {
  readonly name: string;
  readonly id: string;
}

export interface CurrentImages {
  /** The names that Buildah got from the cluster. */
  readonly clusterImages: readonly string[];
  readonly digestInCluster: (name: string) => Promise<string | undefined>;
  /** Whether an earlier build pulled an image for another platform. Buildah would use it, with only a warning. */
  readonly isForeign: (image: BuildahImage) => boolean;
}

/** Returns the names under which a node would now get another image than Buildah has, or none. */
export async function findOutdatedNames(
  images: readonly BuildahImage[],
  { clusterImages, digestInCluster, isForeign }: CurrentImages,
): Promise<readonly OutdatedName[]> {
  const check = async (image: BuildahImage, name: string): Promise<readonly OutdatedName[]> => {
    if (name.includes('@') || name.startsWith(outdatedRepository)) {
      return [];
    }
    if (isForeign(image)) {
      return [{ name, id: image.id }];
    }
    const digest = await digestInCluster(name);
    const knownDigests = Object.values(image['big-data-digests'] ?? {});
    const isOutdated = digest === undefined ? clusterImages.includes(name) : !knownDigests.includes(digest);
    return isOutdated ? [{ name, id: image.id }] : [];
  };
  return (await Promise.all(images.flatMap((image) => (image.names ?? []).map((name) => check(image, name))))).flat();
}

/**
 * Buildah takes its ghcr.io/acme/node:22 or localhost/node:22 for "node:22". Returns the short names
 * that it could mistake in this way, with the full names that they have in Docker.
 */
export function ambiguousNames(dockerfile: string, storedNames: readonly string[]): ReadonlyMap<string, string> {
  const stages = [...dockerfile.matchAll(/\sAS[\s\\]+([\w.-]+)/gi)].map(([, name = '']) => name.toLowerCase());
  // The build itself may pull these before it comes to the short name.
  const ownNames = [...dockerfile.matchAll(/(?:^\s*FROM\s+(?:--\S+\s+)*|from=)([^\s,]+)/gim)].flatMap(
    ([, name = '']) => normalizeImage(name) ?? [],
  );
  const ambiguous = new Map<string, string>();
  for (const name of [...storedNames, ...ownNames].filter((each) => !each.startsWith(outdatedRepository))) {
    const version = name.slice(withoutTag(name).length);
    const parts = withoutTag(name).split('/');
    for (let start = 1; start < parts.length; start++) {
      const repository = parts.slice(start).join('/');
      const fullName = normalizeImage(repository + version);
      if (fullName === undefined || fullName === name) {
        continue;
      }
      ambiguous.set(repository + version, fullName);
      if (version === ':latest' && repository !== 'scratch' && !stages.includes(repository)) {
        ambiguous.set(repository, fullName);
      }
    }
  }
  return ambiguous;
}
