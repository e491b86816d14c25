/** The `coxswain-node` format, which `coxswain single-node` writes: a tar archive of objects, keys, images and volumes. */
import { buffer } from 'node:stream/consumers';
import { unrecordedVersion, type KubernetesVersion } from '../base/kubernetes-version.ts';
import { memberStream, type Member } from './archive.ts';
import { isStringList, readManifestArchive, type ManifestHeader, type ManifestSchema } from './manifest.ts';

export const savedFormat = 'coxswain-node';
/** Increment this when a change makes the file unreadable for 2.0.0, the first release that reads version 2. */
export const savedVersion = 2;

/** Coxswain 1.36.0 reads version 1. It would ignore `kubernetesVersion`, and lose data. */
export function savedVersionFor(kubernetesVersion: KubernetesVersion): number {
  return kubernetesVersion === unrecordedVersion ? 1 : savedVersion;
}

export interface SavedManifest extends ManifestHeader {
  readonly format: typeof savedFormat;
  readonly savedAt: string;
  /** The name of the node that the pods are bound to. */
  readonly node: string;
  /** The last revision that clients may have seen. Files of early builds of 1.36.0 lack it. */
  readonly revision?: number;
  /** Images that the cluster had but the file omits, because every installation builds them. */
  readonly builtImages: readonly string[];
  /** Everything else that the file omits, one line each. */
  readonly leftOut: readonly string[];
}

/** The members after the manifest. `images.tar` and `volumes.tar` are absent if the cluster had none. */
export type SavedPart = 'objects.json.gz' | 'keys.json' | 'images.tar' | 'volumes.tar';

export interface NodeFile {
  readonly format: 'node';
  readonly file: string;
  readonly manifest: SavedManifest;
  readonly parts: ReadonlyMap<string, Member>;
}

const schema: ManifestSchema<SavedManifest> = {
  format: savedFormat,
  version: savedVersion,
  fields: {
    node: (value) => typeof value === 'string' && value !== '',
    revision: (value) => value === undefined || Number.isSafeInteger(value),
    builtImages: isStringList,
    leftOut: isStringList,
  },
};

export async function readNodeFile(file: string): Promise<NodeFile> {
  const required: readonly SavedPart[] = ['objects.json.gz', 'keys.json'];
  return { format: 'node', ...(await readManifestArchive(file, schema, required)) };
}

/** Returns the content of a member, or an empty buffer if it is absent. */
export async function readPart({ file, parts }: NodeFile, name: SavedPart): Promise<Buffer> {
  const member = parts.get(name);
  return member === undefined ? Buffer.alloc(0) : buffer(memberStream(file, member));
}
