import { CriError } from '../../../cri/client/cri-error.ts';
import { normalizeImage } from '../../../cri/client/image-name.ts';
import { type KnownImage, knownImages } from './known-images.ts';
import { isMisspelling, otherOfficialImages } from './misspelling.ts';

const registries =
  /^(?:docker\.io|registry\.k8s\.io|k8s\.gcr\.io|gcr\.io|ghcr\.io|quay\.io|mirror\.gcr\.io|public\.ecr\.aws\/docker)\//;

/** Looks up an image reference in the table of known images. */
export function findImage(image: string): KnownImage | undefined {
  const { name } = partsOf(image);
  return Object.hasOwn(knownImages, name) ? knownImages[name] : undefined;
}

/** Splits a reference into its table key and tag. A reference with a digest has no tag. */
function partsOf(image: string): { readonly name: string; readonly tag: string | undefined } {
  const [full = '', digest] = (normalizeImage(image) ?? image).split('@');
  const [, name = full, tag] = /^(.*?)(?::([^/:]*))?$/.exec(full) ?? [];
  return { name: name.replace(registries, '').replace(/^library\//, ''), tag: digest === undefined ? tag : undefined };
}

/** Matches a version with an optional variant: `1.29.4-alpine3.22`, `v2.0`, `3.14rc1`. */
const version = /^v?(\d+(?:\.\d+)*)(?:[a-z]+\d*)?(?:[-_+][\w.-]+)?$/;

/**
 * Reports whether a tag exists. A known image has its named tags and all versions up to the newest. An unknown image
 * has every name and well-formed version, which excludes `2.O` with the letter O.
 */
function hasTag(known: KnownImage | undefined, tag: string): boolean {
  const [, numbers] = version.exec(tag) ?? [];
  if (known === undefined) return numbers !== undefined || /^[a-zA-Z_]/.test(tag);
  if (tag === 'latest' || (known.namedTags ?? []).includes(tag)) return true;
  if (numbers === undefined || isLater(numbers, known.newest)) return false;
  const [, line = '', patch = '0'] = /^(\d+\.\d+)\.(\d+)$/.exec(numbers) ?? [];
  return Number(patch) <= (known.lastPatches?.[line] ?? Infinity);
}

/** Returns the version that the image's software reports, or '' for an unknown image. */
export function versionOf(image: string): string {
  const known = findImage(image);
  if (known === undefined) return '';
  const [, numbers = known.newest] = version.exec(partsOf(image).tag ?? '') ?? [];
  const patch = known.lastPatches?.[numbers];
  return patch === undefined ? numbers : `${numbers}.${patch}`;
}

function isLater(one: string, other: string): boolean {
  const [left, right] = [one, other].map((text) => text.split('.').map(Number)) as [number[], number[]];
  // Compare only the components that both have: 1.29.4 is not later than 1.29.
  const at = right.findIndex((part, index) => (left[index] ?? part) !== part);
  return at >= 0 && (left[at] as number) > (right[at] as number);
}

/** Reports whether an unknown repository in a public registry is a typo of a well-known one. */
function isTypo(name: string): boolean {
  if (otherOfficialImages.includes(name)) return false;
  return [...Object.keys(knownImages), ...otherOfficialImages].some((image) => isMisspelling(name, image));
}

/** Returns the error that containerd reports for an image that cannot be pulled, or undefined. */
export function pullError(image: string, isKnownOnly: boolean): CriError | undefined {
  const full = normalizeImage(image) ?? image;
  const { name, tag } = partsOf(image);
  const known = findImage(image);
  const start = `failed to pull and unpack image "${full}": failed to resolve reference "${full}": `;
  if (known === undefined && (isKnownOnly || isTypo(name))) {
    const text = `${start}pull access denied, repository does not exist or may require authorization: server message: insufficient_scope: authorization failed`;
    return new CriError('failed', `rpc error: code = Unknown desc = ${text}`, text);
  }
  if (tag === undefined || hasTag(known, tag)) return undefined;
  const text = `${start}${full}: not found`;
  return new CriError('notFound', `rpc error: code = NotFound desc = ${text}`, text);
}
