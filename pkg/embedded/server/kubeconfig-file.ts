import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { readYaml } from '../../api/yaml/read-yaml.ts';
import { errorMessage } from '../../base/errors.ts';
import { isJsonObject } from '../../base/json.ts';
import { OptionError } from '../../base/options.ts';

/** The name of the cluster in the kubeconfigs of these control planes. */
const ownCluster = 'embedded';

export interface KubeconfigFile {
  readonly path: string;
  /** Does nothing when somebody else has written the file since. */
  remove(): void;
}

/**
 * Refuses a file that holds anything but a control plane's kubeconfig: it may be the user's only way to a cluster.
 * Called before the start, so that nothing has to be ended.
 */
export function checkKubeconfigFile(file: string | undefined): void {
  if (file === undefined) return;
  if (!existsSync(path.dirname(path.resolve(file))))
    throw new OptionError(`--kubeconfig: there is no folder ${path.dirname(path.resolve(file))}`);
  if (existsSync(file) && !isOwn(readFileSync(file, 'utf8')))
    throw new OptionError(`--kubeconfig: ${file} is there and is not of a control plane like this; name another file`);
}

function isOwn(text: string): boolean {
  if (text.trim() === '') return true;
  try {
    const config: unknown = readYaml(text);
    const clusters = isJsonObject(config) ? config['clusters'] : undefined;
    return Array.isArray(clusters) && clusters.every((row) => isJsonObject(row) && row['name'] === ownCluster);
  } catch {
    return false;
  }
}

/** Writes the file in one step: a program that waits for it finds it whole. Without a name, into a new folder. */
export function writeKubeconfig(file: string | undefined, text: string): KubeconfigFile {
  const folder = file === undefined ? mkdtempSync(path.join(tmpdir(), 'control-plane-')) : undefined;
  const place = path.resolve(folder === undefined ? (file ?? '') : path.join(folder, 'kubeconfig'));
  const whole = `${place}.${process.pid}`;
  try {
    writeFileSync(whole, text, { mode: 0o600 });
    renameSync(whole, place);
  } catch (err) {
    throw new OptionError(`--kubeconfig: ${place} cannot be written: ${errorMessage(err)}`);
  }
  return {
    path: place,
    remove: () => {
      if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
      else if (existsSync(place) && readFileSync(place, 'utf8') === text) rmSync(place, { force: true });
    },
  };
}
