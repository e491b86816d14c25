/** kubeadm keeps a copy of each file that users edit. An upgrade compares the two to find the edits. */
import { basename } from 'node:path';
import { readYaml } from '../../api/yaml/read-yaml.ts';
import { attempt } from '../../base/errors.ts';
import { isJsonObject, type JsonObject } from '../../base/json.ts';
import { kubeadmPaths } from '../config/constants.ts';
import type { NodeFiles } from './files.ts';

/** The extension keeps the copies out of scripts that edit every `*.yaml` below /etc/kubernetes. */
export const copyOf = (file: string): string => `${kubeadmPaths.generated}/${basename(file)}.orig`;

/** Call this when you write `file`. `text` is its content without the user's edits. */
export async function recordGenerated(files: NodeFiles, file: string, text: string): Promise<void> {
  if ((await files.readIfExists(copyOf(file))) !== text) await files.write(copyOf(file), text);
}

/** Returns undefined if the copy is damaged or missing. */
export async function readGenerated(files: NodeFiles, file: string): Promise<JsonObject | undefined> {
  const text = await files.readIfExists(copyOf(file));
  const content = attempt(() => readYaml(text ?? ''));
  return isJsonObject(content) ? content : undefined;
}
