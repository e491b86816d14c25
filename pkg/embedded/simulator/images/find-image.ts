import { CriError } from '../../../cri/client/cri-error.ts';
import { normalizeImage } from '../../../cri/client/image-name.ts';
import { type KnownImage, knownImages } from './known-images.ts';

const registries =
  /^(?:docker\.io|registry\.k8s\.io|k8s\.gcr\.io|gcr\.io|ghcr\.io|quay\.io|mirror\.gcr\.io|public\.ecr\.aws\/docker)\//;

/** Returns what is known of an image by its name in a manifest. */
export function findImage(image: string): KnownImage | undefined {
  const { name } = partsOf(image);
  return Object.hasOwn(knownImages, name) ? knownImages[name] : undefined;
}

/** The part of a name that the table has, and its tag; no tag for one that is named by its digest. */
function partsOf(image: string): { readonly name: string; readonly tag: string | undefined } {
  const [full = '', digest] = (normalizeImage(image) ?? image).split('@');
  const [, name = full, tag] = /^(.*?)(?::([^/:]*))?$/.exec(full) ?? [];
  return { name: name.replace(registries, '').replace(/^library\//, ''), tag: digest === undefined ? tag : undefined };
}

/** A version, and what it is built on: `1.29.4-alpine3.22`, `v2.0`, `3.14rc1`. */
const version = /^v?(\d+(?:\.\d+)*)(?:[a-z]+\d*)?(?:[-_+][\w.-]+)?$/;

/**
 * Whether a registry has this tag: of an image in the table its words and the versions up to its newest; of others every
 * word and every version that can be read, so that `2.O` with the letter O is none.
 */
function hasTag(known: KnownImage | undefined, tag: string): boolean {
  const [, numbers] = version.exec(tag) ?? [];
  if (known === undefined) return numbers !== undefined || /^[a-zA-Z_]/.test(tag);
  if (tag === 'latest' || (known.words ?? []).includes(tag)) return true;
  if (numbers === undefined || isLater(numbers, known.newest)) return false;
  const [, line = '', patch = '0'] = /^(\d+\.\d+)\.(\d+)$/.exec(numbers) ?? [];
  return Number(patch) <= (known.lastPatches?.[line] ?? Infinity);
}

/** The version that runs in a container of this image, as a program of it says. Empty if the image is in no table. */
export function versionOf(image: string): string {
  const known = findImage(image);
  if (known === undefined) return '';
  const [, numbers = known.newest] = version.exec(partsOf(image).tag ?? '') ?? [];
  const patch = known.lastPatches?.[numbers];
  return patch === undefined ? numbers : `${numbers}.${patch}`;
}

function isLater(one: string, other: string): boolean {
  const [left, right] = [one, other].map((text) => text.split('.').map(Number)) as [number[], number[]];
  // 1.29.4 is a part of 1.29.
  const at = right.findIndex((part, index) => (left[index] ?? part) !== part);
  return at >= 0 && (left[at] as number) > (right[at] as number);
}

/** Returns why a registry does not give an image, as containerd says it; undefined if it does. */
export function pullFault(image: string, isKnownOnly: boolean): CriError | undefined {
  const full = normalizeImage(image) ?? image;
  const { tag } = partsOf(image);
  const known = findImage(image);
  const start = `failed to pull and unpack image "${full}": failed to resolve reference "${full}": `;
  if (known === undefined && isKnownOnly) {
    const text = `${start}pull access denied, repository does not exist or may require authorization: server message: insufficient_scope: authorization failed`;
    return new CriError('failed', `rpc error: code = Unknown desc = ${text}`, text);
  }
  if (tag === undefined || hasTag(known, tag)) return undefined;
  const text = `${start}${full}: not found`;
  return new CriError('notFound', `rpc error: code = NotFound desc = ${text}`, text);
}
