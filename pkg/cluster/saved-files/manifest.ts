import { parseJsonObject, type JsonObject } from '../../base/json.ts';
import { kubernetesVersions, versionRangeText, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { listArchive, readMember, type Member } from './archive.ts';
import { damaged, SavedFileError } from './saved-file-error.ts';

/** The fields that the manifests of both tar formats have. */
export interface ManifestHeader {
  readonly format: string;
  /** The version in which the file was written. All other fields are those of the newest version. */
  readonly version: number;
  readonly kubernetesVersion: KubernetesVersion;
  /** The CPU architecture of the images, as `process.arch` names it. */
  readonly processor: string;
}

export interface ManifestSchema<T extends ManifestHeader> {
  readonly format: T['format'];
  /** The version that this release writes. */
  readonly version: number;
  /** Gives the manifest of an earlier version the fields of this one. */
  readonly upgrade: (stored: JsonObject) => JsonObject;
  /** A validator for each field that readers rely on. */
  readonly fields: Readonly<Partial<Record<keyof T, (value: unknown) => boolean>>>;
}

export const isStringList = (value: unknown): boolean =>
  Array.isArray(value) && value.every((item) => typeof item === 'string');

/** Throws if the images in a file cannot run on this host. */
export function requireArchitecture(file: string, { processor }: Pick<ManifestHeader, 'processor'>): void {
  if (processor === process.arch) return;
  throw new SavedFileError(
    `${file} contains images for ${processor}, but this host is ${process.arch}`,
    `save the cluster on an ${process.arch} host`,
  );
}

/** Parses and validates a manifest. Unknown fields are kept. Throws a SavedFileError that names `file`. */
export function parseManifest<T extends ManifestHeader>(text: string, file: string, schema: ManifestSchema<T>): T {
  const stored = parseJsonObject(text) ?? {};
  const { format, version } = stored;
  if (format !== schema.format || !Number.isInteger(version)) throw damaged(file, 'it has no valid manifest');
  if (Number(version) > schema.version)
    throw new SavedFileError(
      `${file} was saved by a newer release: it has format version ${Number(version)}, and this release reads up to ${schema.version}`,
      'update Coxswain, or save the cluster again with this release',
    );
  const found: Readonly<Record<string, unknown>> = schema.upgrade(stored);
  const { kubernetesVersion } = found;
  if (!kubernetesVersions.some((supported) => supported === kubernetesVersion))
    throw new SavedFileError(
      `${file} is from Kubernetes ${String(kubernetesVersion)}, and this release runs ${versionRangeText}`,
      'update Coxswain',
    );
  for (const [name, isValid] of Object.entries<((value: unknown) => boolean) | undefined>(schema.fields))
    if (isValid?.(found[name]) === false) throw damaged(file, `its manifest has no valid "${name}"`);
  return found as T;
}

/** Lists an archive whose first member is its manifest. Throws a SavedFileError if a `required` member is missing. */
export async function readManifestArchive<T extends ManifestHeader>(
  file: string,
  schema: ManifestSchema<T>,
  required: readonly string[],
): Promise<{ readonly file: string; readonly manifest: T; readonly parts: ReadonlyMap<string, Member> }> {
  const members = await listArchive(file);
  const [first] = members;
  const manifest = parseManifest(first?.name === 'manifest.json' ? await readMember(file, first) : '', file, schema);
  const parts = new Map(members.map((member) => [member.name, member]));
  for (const name of required) if (!parts.has(name)) throw damaged(file, `it has no ${name}`);
  return { file, manifest, parts };
}
