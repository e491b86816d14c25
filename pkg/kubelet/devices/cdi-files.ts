import { readdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { readYaml } from '../../api/yaml/read-yaml.ts';
import { errorMessage, ifMissing, isNotFound } from '../../base/errors.ts';

/** The directories of CDI specs. A device in the second overrides one with the same name in the first. */
export const cdiDirectories: readonly string[] = ['/etc/cdi', '/var/run/cdi'];

/** The supported subset of CDI container edits. */
export interface ContainerEdits {
  /** `NAME=value` */
  readonly env?: readonly string[];
  readonly deviceNodes?: readonly {
    readonly path: string;
    readonly hostPath?: string;
    readonly permissions?: string;
  }[];
  readonly mounts?: readonly {
    readonly hostPath: string;
    readonly containerPath: string;
    readonly type?: string;
    readonly options?: readonly string[];
  }[];
  readonly additionalGids?: readonly number[];
}

interface CdiFile {
  readonly kind: string;
  readonly devices?: readonly { readonly name: string; readonly containerEdits?: ContainerEdits }[];
  /** Applied to every container that uses one of the spec's devices. */
  readonly containerEdits?: ContainerEdits;
}

interface Found {
  readonly file: CdiFile;
  readonly edits: ContainerEdits;
}

/**
 * Resolves Container Device Interface (CDI) names such as `vendor.com/class=device` to their edits. Spec-level edits
 * come first, once each. Throws if a device is missing or defined twice in one directory.
 */
export async function cdiEdits(
  names: ReadonlySet<string>,
  directories: readonly string[],
): Promise<readonly ContainerEdits[]> {
  const known = new Map<string, Found | 'ambiguous'>();
  const damaged: string[] = [];
  for (const directory of directories) {
    const here = new Set<string>();
    for (const file of await filesIn(directory, damaged))
      for (const { name, containerEdits = {} } of file.devices ?? []) {
        const full = `${file.kind}=${name}`;
        known.set(full, here.has(full) ? 'ambiguous' : { file, edits: containerEdits });
        here.add(full);
      }
  }
  const missing = [...names].filter((name) => typeof known.get(name) !== 'object');
  if (missing.length > 0)
    throw new Error(`unresolvable CDI devices ${[missing.join(', '), ...damaged.map((why) => `(${why})`)].join(' ')}`);
  const found = [...names].map((name) => known.get(name) as Found);
  const files = new Set<CdiFile>();
  return found.flatMap(({ file, edits }) => {
    const isFirst = !files.has(file);
    files.add(file);
    return isFirst && file.containerEdits !== undefined ? [file.containerEdits, edits] : [edits];
  });
}

/** Skips unreadable files, because a driver may be writing one. */
async function filesIn(directory: string, damaged: string[]): Promise<readonly CdiFile[]> {
  const names = await readdir(directory).catch(ifMissing([]));
  const files: CdiFile[] = [];
  for (const name of names.filter((each) => /\.(json|yaml)$/.test(each)).sort())
    try {
      const file = readYaml(await readFile(path.join(directory, name))) as CdiFile | null;
      if (file !== null) files.push(file);
    } catch (err) {
      if (!isNotFound(err)) damaged.push(`${path.join(directory, name)}: ${errorMessage(err)}`);
    }
  return files;
}
