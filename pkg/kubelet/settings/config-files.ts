import { readFileSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { applyMergePatch } from '../../api/patch/merge-patch.ts';
import { readYaml } from '../../api/yaml/read-yaml.ts';
import { compareUtf8 } from '../../base/bytes.ts';
import { errorMessage } from '../../base/errors.ts';
import { isJsonObject, type JsonObject } from '../../base/json.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';

const apiVersion = 'kubelet.config.k8s.io/v1beta1';
const kind = 'KubeletConfiguration';

export interface ConfigFiles {
  /** The merged fields. Later files override earlier ones. */
  readonly fields: JsonObject;
  /** Files in the drop-in directory without the .conf suffix. */
  readonly skipped: readonly string[];
}

/**
 * Reads the configuration file, then applies the files under the drop-in directory in alphabetical order as merge
 * patches (RFC 7386): objects are merged and lists are replaced. An empty path is skipped. Throws KubeletError
 * `badConfig` with the file name.
 */
export function readConfigFiles(file: string, dropInDir: string): ConfigFiles {
  let fields = file === '' ? {} : readObject('config', file);
  const found = dropInDir === '' ? [] : filesBelow(dropInDir);
  const isDropIn = (name: string): boolean => path.extname(name) === '.conf';
  for (const name of found.filter(isDropIn)) {
    const dropIn = readObject('dropin', name);
    if (dropIn['apiVersion'] !== apiVersion || dropIn['kind'] !== kind)
      throw failure('dropin', name, `expected apiVersion: ${apiVersion} and kind: ${kind}`);
    fields = applyMergePatch(fields, dropIn);
  }
  return { fields, skipped: found.filter((name) => !isDropIn(name)) };
}

function filesBelow(directory: string): readonly string[] {
  try {
    return readdirSync(directory, { withFileTypes: true })
      .sort((left, right) => compareUtf8(left.name, right.name))
      .flatMap((entry) => {
        const name = path.join(directory, entry.name);
        return entry.isDirectory() ? filesBelow(name) : [name];
      });
  } catch (cause) {
    if (cause instanceof KubeletError) throw cause;
    throw new KubeletError('badConfig', `failed to read the drop-in directory ${directory}: ${errorMessage(cause)}`, {
      cause,
    });
  }
}

function readObject(kindOfFile: 'config' | 'dropin', file: string): JsonObject {
  let parsed: unknown;
  try {
    parsed = readYaml(readFileSync(file));
  } catch (cause) {
    throw failure(kindOfFile, file, errorMessage(cause), cause);
  }
  if (!isJsonObject(parsed)) throw failure(kindOfFile, file, 'it does not contain an object');
  return parsed;
}

function failure(kindOfFile: string, file: string, problem: string, cause?: unknown): KubeletError {
  return new KubeletError('badConfig', `failed to load kubelet ${kindOfFile} file, path: ${file}, error: ${problem}`, {
    cause,
  });
}
