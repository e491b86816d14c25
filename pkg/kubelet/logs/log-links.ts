import { lstat, mkdir, readdir, rm, stat, symlink } from 'node:fs/promises';
import path from 'node:path';
import { isNotFound } from '../../base/errors.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { podName, podNamespace } from '../contracts/labels.ts';
import { isRunning, type PodRuntimeState } from '../pod/runtime-state.ts';

/** The maximum length of a file name on common file systems. */
const nameBytesMax = 255;
const ending = '.log';

/** Returns POD_NAMESPACE_CONTAINER-ID.log; log collectors parse this name. */
export function logLinkName(pod: Pick<Pod, 'metadata'>, container: string, id: string): string {
  return `${`${podName(pod)}_${podNamespace(pod)}_${container}-${id}`.slice(0, nameBytesMax - ending.length)}${ending}`;
}

/** Creates the link to the log of a started container. */
export async function linkLog(
  directory: string,
  pod: Pick<Pod, 'metadata'>,
  container: string,
  { id, file }: { readonly id: string; readonly file: string },
): Promise<void> {
  const link = path.join(directory, logLinkName(pod, container, id));
  await symlink(file, link).catch(async () => {
    await mkdir(directory, { recursive: true });
    await rm(link, { force: true });
    await symlink(file, link);
  });
}

/** Creates links that are missing because the kubelet was killed right after starting a container. */
export async function linkRunning(directory: string, states: readonly PodRuntimeState[]): Promise<void> {
  const present = new Set(await readdir(directory));
  for (const { name, namespace, containers } of states)
    for (const { name: container, id, logPath: file } of containers.filter(isRunning)) {
      const pod = { metadata: { name, namespace } };
      if (file !== '' && !present.has(logLinkName(pod, container, id)))
        await linkLog(directory, pod, container, { id, file });
    }
}

/** Removes links to logs that no longer exist. */
export async function removeDeadLinks(directory: string): Promise<void> {
  for (const name of (await readdir(directory)).filter((entry) => entry.endsWith(ending))) {
    const link = path.join(directory, name);
    if ((await lstat(link)).isSymbolicLink() && (await isGone(link))) await rm(link, { force: true });
  }
}

async function isGone(file: string): Promise<boolean> {
  return stat(file).then(() => false, isNotFound);
}
