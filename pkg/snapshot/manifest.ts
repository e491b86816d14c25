import { parseJsonObject } from '../base/json.ts';
import {
  kubernetesVersions,
  unrecordedVersion,
  versionRangeText,
  type KubernetesVersion,
} from '../base/kubernetes-version.ts';
import { listArchive, readMember, type Member } from './archive.ts';
import { damaged, SavedFileError } from './saved-file-error.ts';

/** The fields that the manifests of both tar formats have. */
export interface ManifestHeader {
  readonly format: string;
  readonly version: number;
  /** Absent in files of Coxswain 1.36.0, which all have Kubernetes 1.36. */
  readonly kubernetesVersion?: KubernetesVersion;
  /** The CPU architecture of the images, as `process.arch` names it. */
  readonly processor: string;
}

export interface ManifestSchema<T extends ManifestHeader> {
  readonly format: T['format'];
  /** The newest version that this release reads. It also reads every earlier one. */
  readonly version: number;
  /** A validator for each field that readers rely on. */
  readonly fields: Readonly<Partial<Record<keyof T, (value: unknown) => boolean>>>;
}

export const isStringList = (value: unknown): boolean =>
  Array.isArray(value) && value.every((item) => typeof item === 'string');

/** Throws if the images in a file cannot run on this host. */
export function requireArchitecture(file: string, { processor }: ManifestHeader): void {
  if (processor === process.arch) return;
  throw new SavedFileError(
    `${file} contains images for ${processor}, but this host is ${process.arch}`,
    `save the cluster on an ${process.arch} host`,
  );
}

/** Parses and validates a manifest. Unknown fields are kept. Throws a SavedFileError that names `file`. */
export function parseManifest<T extends ManifestHeader>(text: string, file: string, schema: ManifestSchema<T>): T {
  const found: Readonly<Record<string, unknown>> = parseJsonObject(text) ?? {};
  const { format, version, kubernetesVersion = unrecordedVersion } = found;
  if (format !== schema.format || !Number.isInteger(version)) throw damaged(file, 'it has no valid manifest');
  if (Number(version) > schema.version)
    throw new SavedFileError(
      `${file} was saved by a newer release: it has format version ${Number(version)}, and this release reads up to ${schema.version}`,
      'update Coxswain, or save the cluster again with this release',
    );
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
