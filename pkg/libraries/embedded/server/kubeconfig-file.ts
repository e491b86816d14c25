import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { readYaml } from '../../../api/yaml/read-yaml.ts';
import { attempt, errorMessage } from '../../../base/errors.ts';
import { isJsonObject } from '../../../base/json.ts';
import { OptionError } from '../../../base/options.ts';

/** The cluster name in the kubeconfig of an embedded control plane. */
const ownCluster = 'embedded';

export interface KubeconfigFile {
  readonly path: string;
  /** Removes the file, unless another process has overwritten it. */
  remove(): void;
}

/**
 * Rejects an existing file unless an embedded control plane wrote it: it may hold the user's only credentials for a
 * cluster. Call this before starting the control plane.
 */
export function checkKubeconfigFile(file: string | undefined): void {
  if (file === undefined) return;
  if (!existsSync(path.dirname(path.resolve(file))))
    throw new OptionError(`--kubeconfig: directory ${path.dirname(path.resolve(file))} does not exist`);
  if (existsSync(file) && !isOwn(readFileSync(file, 'utf8')))
    throw new OptionError(
      `--kubeconfig: ${file} exists and was not written by "coxswain control-plane"; choose another file`,
    );
}

function isOwn(text: string): boolean {
  if (text.trim() === '') return true;
  const config: unknown = attempt(() => readYaml(text));
  const clusters = isJsonObject(config) ? config['clusters'] : undefined;
  return Array.isArray(clusters) && clusters.every((row) => isJsonObject(row) && row['name'] === ownCluster);
}

/** Writes the file atomically, for clients that poll for it. Without a file name, uses a new temporary directory. */
export function writeKubeconfig(file: string | undefined, text: string): KubeconfigFile {
  const directory = file === undefined ? mkdtempSync(path.join(tmpdir(), 'control-plane-')) : undefined;
  const target = path.resolve(directory === undefined ? (file ?? '') : path.join(directory, 'kubeconfig'));
  const temporary = `${target}.${process.pid}`;
  try {
    writeFileSync(temporary, text, { mode: 0o600 });
    renameSync(temporary, target);
  } catch (err) {
    throw new OptionError(`--kubeconfig: cannot write ${target}: ${errorMessage(err)}`);
  }
  return {
    path: target,
    remove: () => {
      if (directory !== undefined) rmSync(directory, { recursive: true, force: true });
      else if (existsSync(target) && readFileSync(target, 'utf8') === text) rmSync(target, { force: true });
    },
  };
}
