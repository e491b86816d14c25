// Feeds the worst allowed input to one of the kubelet's file readers, and prints the result as JSON.
// Usage: kubelet-inputs.ts DIRECTORY INPUT
import { truncateSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import type { ContainerStatus } from '../../../pkg/cri/client/messages.ts';
import { messagePathAnnotation, messagePolicyAnnotation } from '../../../pkg/kubelet/contracts/labels.ts';
import { terminationMessage } from '../../../pkg/kubelet/observed/termination-message.ts';
import { StaticPods } from '../../../pkg/kubelet/sources/static-pods.ts';
import { readVolumeFile } from '../../../pkg/kubelet/volumes/sub-path.ts';

const [directory = '', input = ''] = process.argv.slice(2);
const file = path.join(directory, 'input');
const mebibyte = 2 ** 20;
const pod = 'apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec:\n  containers:\n  - name: a\n    args: ';

function writeSparseFile(): void {
  writeFileSync(file, '');
  truncateSync(file, 1024 * mebibyte);
}

/** Returns the number of pods that the kubelet accepts. */
function readManifests(): Promise<number> {
  const stop = new AbortController();
  return new Promise((resolve, reject) => {
    const options = { directory, nodeName: 'n', checkMs: 60_000, defaults: <T>(object: T): T => object };
    const onPods = (pods: readonly unknown[]): void => {
      stop.abort();
      resolve(pods.length);
    };
    new StaticPods(options, { clock: new SystemClock(), logger: silentLogger, onPods }).run(stop.signal).catch(reject);
  });
}

function readManifest(args: string): Promise<number> {
  writeFileSync(file, pod + args);
  return readManifests();
}

async function readMessage(annotations: Record<string, string>): Promise<number> {
  writeSparseFile();
  const mounts = [{ container_path: '/message', host_path: file }];
  const status: Partial<ContainerStatus> = { annotations, mounts, exitCode: 1, logPath: file };
  return (await terminationMessage(status as ContainerStatus)).length;
}

const inputs: Readonly<Record<string, () => Promise<unknown>>> = {
  'a manifest with a long scalar': () => readManifest(`[${'a'.repeat(10 * mebibyte - 200)}]`),
  'a manifest with a long quoted scalar': () => readManifest(`["${'a'.repeat(10 * mebibyte - 200)}"]`),
  'a manifest with many items': () => readManifest(`[${'a,'.repeat(5 * mebibyte - 200)}a]`),
  'a manifest with many lists': () => readManifest(`[${'[],'.repeat(3 * mebibyte)}a]`),
  'a manifest of 1 GiB': () => (writeSparseFile(), readManifests()),
  'an environment file of 1 GiB': () => (writeSparseFile(), readVolumeFile(directory, 'input', mebibyte)),
  'a termination message of 1 GiB': () => readMessage({ [messagePathAnnotation]: '/message' }),
  'a log of 1 GiB without a line break': () => readMessage({ [messagePolicyAnnotation]: 'FallbackToLogsOnError' }),
};

void inputs[input]?.()
  .catch(errorMessage)
  .then((result) => process.stdout.write(JSON.stringify(result)));
