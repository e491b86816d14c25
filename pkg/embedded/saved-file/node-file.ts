import { listArchive, readMember, type Member } from './archive.ts';
import { checkManifest, type Format, type Heading } from './manifest.ts';

export const savedFormat = 'coxswain-node';
/** Raised when a program that knows the present one could no longer read the file. Later programs read every earlier one. */
export const savedVersion = 1;

/** What a file with a cluster of one node says of itself: its first part, as JSON. */
export interface SavedManifest extends Heading {
  readonly format: typeof savedFormat;
  readonly savedAt: string;
  /** Name of the node that its pods are on. */
  readonly node: string;
  /** The last one that its clients may have seen. Files of earlier releases are without. */
  readonly revision?: number;
  /** Names of images that the cluster had and the file has not: each installation builds them. */
  readonly builtImages: readonly string[];
  /** What else the file has not, one line each. */
  readonly leftOut: readonly string[];
}

/** Besides the manifest. `images.tar` and `volumes.tar` are absent when the cluster had none. */
export type SavedPart = 'objects.json.gz' | 'keys.json' | 'images.tar' | 'volumes.tar';

export interface SavedFile {
  readonly file: string;
  readonly manifest: SavedManifest;
  readonly parts: ReadonlyMap<string, Member>;
}

const isList = (value: unknown): boolean =>
  Array.isArray(value) && (value as readonly unknown[]).every((row) => typeof row === 'string');
const format: Format<SavedManifest> = {
  format: savedFormat,
  version: savedVersion,
  shapes: {
    node: (value) => typeof value === 'string' && value !== '',
    revision: (value) => value === undefined || Number.isSafeInteger(value),
    builtImages: isList,
    leftOut: isList,
  },
};

/** Reads the headers of a file. Throws when it is no whole file of this kind, or not one that this release can open. */
export async function readSavedFile(file: string): Promise<SavedFile> {
  const members = await listArchive(file).catch((cause: unknown) => {
    const { message } = cause as Error;
    throw unopened(file, message.startsWith(file) ? message.slice(file.length + 1) : message, cause);
  });
  const [first] = members;
  const manifest = parseManifest(first?.name === 'manifest.json' ? await readMember(file, first) : '', file);
  const parts = new Map(members.map((member) => [member.name, member]));
  for (const name of ['objects.json.gz', 'keys.json'] satisfies readonly SavedPart[])
    if (!parts.has(name)) throw unopened(file, `is damaged: it has no ${name}`);
  return { file, manifest, parts };
}

function unopened(file: string, why: string, cause?: unknown): Error {
  return new Error(`the saved cluster cannot be opened: ${file} ${why}`, { cause });
}

function parseManifest(text: string, file: string): SavedManifest {
  const checked = checkManifest(text, format);
  if ('manifest' in checked) return checked.manifest;
  const { fault } = checked;
  if (fault.kind === 'refused') throw unopened(file, `${fault.cause}; ${fault.fix}`);
  throw unopened(
    file,
    fault.format === 'coxswain-cluster'
      ? 'has a cluster of several machines, which "coxswain cluster up --from=FILE" opens'
      : 'has no saved cluster; "saveTo" of a started CoxswainContainer and "coxswain cluster save" write such files',
  );
}
