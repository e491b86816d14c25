/**
 * The `coxswain-node` format, in which a quick node keeps its objects and keys. Up to release 3.0.0, Testcontainers
 * saved clusters in it too, with their images and volumes.
 */
import { buffer } from 'node:stream/consumers';
import type { JsonObject } from '../../base/json.ts';
import { unrecordedVersion } from '../../base/kubernetes-version.ts';
import type { KeyPair } from '../../base/pki/certificates.ts';
import { memberStream, type Member } from './archive.ts';
import { isStringList, readManifestArchive, type ManifestHeader, type ManifestSchema } from './manifest.ts';

export const savedFormat = 'coxswain-node';
/** Increment this when the file changes its layout, and extend `upgradeManifest`. */
export const savedVersion = 2;

export interface SavedManifest extends ManifestHeader {
  readonly format: typeof savedFormat;
  readonly savedAt: string;
  /** The name of the node that the pods are bound to. */
  readonly node: string;
  /** The last revision that clients may have seen. */
  readonly revision: number;
  /** Images that the cluster had but the file omits, because every installation builds them. */
  readonly builtImages: readonly string[];
  /** Everything else that the file omits, one line each. */
  readonly leftOut: readonly string[];
}

/** The members after the manifest. Only a saved cluster can have `images.tar` and `volumes.tar`. */
export type SavedPart = 'objects.json.gz' | 'keys.json' | 'images.tar' | 'volumes.tar';

/** The keys that clients trust. Restoring them keeps existing certificates and tokens valid. */
export interface SavedKeys {
  readonly authority: KeyPair;
  readonly serviceAccountKeyPem: string;
}

export interface NodeFile {
  readonly format: 'node';
  readonly file: string;
  readonly manifest: SavedManifest;
  readonly parts: ReadonlyMap<string, Member>;
}

/** Version 1 may omit the revision, and its Kubernetes version, 1.36. */
function upgradeManifest(stored: JsonObject): JsonObject {
  return { kubernetesVersion: unrecordedVersion, revision: 0, ...stored };
}

const schema: ManifestSchema<SavedManifest> = {
  format: savedFormat,
  version: savedVersion,
  upgrade: upgradeManifest,
  fields: {
    node: (value) => typeof value === 'string' && value !== '',
    revision: Number.isSafeInteger,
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
