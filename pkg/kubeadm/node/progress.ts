import { isJsonObject, type JsonObject } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { KubeadmError } from '../config/kubeadm-error.ts';
import { kubeadmPaths } from '../config/constants.ts';
import type { NodeFiles } from './files.ts';

/** An init or join that is under way, or that was ended in the middle. */
export interface RunProgress {
  readonly command: 'init' | 'join';
  readonly settings: JsonObject;
  /** Made up by the run that began: the next one must use the same. */
  readonly secrets: { readonly token?: string; readonly certificateKey?: string };
}

export async function readProgress(files: NodeFiles): Promise<RunProgress | undefined> {
  const text = await files.readIfThere(kubeadmPaths.progress);
  return text === undefined ? undefined : (JSON.parse(text) as RunProgress);
}

export async function writeProgress(files: NodeFiles, progress: RunProgress): Promise<void> {
  await files.write(kubeadmPaths.progress, jsonText(progress));
}

export async function endProgress(files: NodeFiles): Promise<void> {
  await files.remove(kubeadmPaths.progress);
}

/** Names of the fields in which two settings differ, at most two levels deep. */
function differences(before: JsonObject, now: JsonObject, above = ''): readonly string[] {
  const names = [...new Set([...Object.keys(before), ...Object.keys(now)])];
  return names.flatMap((name) => {
    const [left, right] = [before[name], now[name]];
    if (jsonText(left ?? null) === jsonText(right ?? null)) return [];
    return above === '' && isJsonObject(left) && isJsonObject(right)
      ? differences(left, right, `${name}.`)
      : [`${above}${name}`];
  });
}

/** A run that goes on must want what the first one wanted: half of its files are there. */
export function checkSameRun(
  before: RunProgress | undefined,
  command: RunProgress['command'],
  settings: JsonObject,
): void {
  if (before === undefined) return;
  const found =
    before.command === command ? differences(before.settings, settings) : [`the command, "${before.command}"`];
  if (found.length > 0)
    throw new KubeadmError(
      'preflight',
      `a "kubeadm ${before.command}" with other settings was ended in the middle on this machine (they differ in ${found.join(', ')}); run it again as it was to finish it, or "kubeadm reset" to begin anew`,
    );
}
