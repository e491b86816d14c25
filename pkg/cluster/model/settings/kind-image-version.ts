import { newestKubernetesVersion, gitVersionOf, type KubernetesVersion } from '../../../base/kubernetes-version.ts';
import { OptionError } from '../../../base/option-error.ts';
import { requireKubernetesVersion } from '../../../base/parse-kubernetes-version.ts';

/**
 * The first digits of the digests of kindest/node, by the minor version of Kubernetes. These are kind's default images,
 * and other images that public workflows pin.
 */
const digestsByMinor: Readonly<Record<string, readonly string[]>> = {
  34: ['08497ee19eac', '7416a61b42b1', '745f8ed46d8e'],
  35: ['07b2536e30b8', '05d7bcdefbda', '452d707d4862', '4613778f3cfc'],
  36: ['099e049362a1', '3489c7674813'],
  37: ['a1ed56cfb0e7', 'aabfbaf916de'],
  38: ['c5e78f4b27a6'],
};

/** Returns the minor version of Kubernetes in a node image: that of its tag, or else that of its digest. */
function imageMinorVersion(image: string): string | undefined {
  const taggedMinor = /:v?1\.(\d+)[^/:@]*(@|$)/.exec(image)?.[1];
  const digest = /@sha256:([\da-f]{12})/.exec(image)?.[1] ?? '';
  return taggedMinor ?? Object.keys(digestsByMinor).find((minor) => digestsByMinor[minor]?.includes(digest));
}

export function imageOfVersion(version: KubernetesVersion): string {
  return `kindest/node:${gitVersionOf(version)}`;
}

/** Returns the Kubernetes version of one of kind's node images, from any registry. Throws for every other image. */
export function versionOfImage(image: string): KubernetesVersion {
  const minor = imageMinorVersion(image);
  const version = minor === undefined ? undefined : requireKubernetesVersion(`1.${minor}`);
  const example = imageOfVersion(version ?? newestKubernetesVersion);
  if (!/(^|\/)kindest\/node([:@]|$)/.test(image)) {
    throw new OptionError(`nodes cannot run the custom image ${image}; to select a version, use ${example}`);
  }
  if (version === undefined) {
    throw new OptionError(
      `${image} names no supported Kubernetes version; use a tag such as ${example}, which a digest may follow`,
    );
  }
  return version;
}
