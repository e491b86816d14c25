import path from 'node:path';
import { quantityToInteger } from '../../api/quantity.ts';
import { sleep, type Clock } from '../../base/clock.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { readOrUndefined } from '../../client/client-error.ts';
import type { NewObject } from '../../client/resource.ts';
import { pods } from '../../client/resources.ts';
import type { PersistentVolume, Pod } from '../../generated/types/core-v1.ts';
import type { LocalPathConfig } from './config.ts';

export const configName = 'local-path-config';

export interface HelperOptions {
  /** The namespace of the ConfigMap and the helper pods. */
  readonly namespace: string;
  /** Used if the ConfigMap names no image, or kind's, which only kind's nodes have preloaded. */
  readonly helperImage: string;
}

export interface HelperTask {
  readonly action: 'create' | 'delete';
  readonly volume: NewObject<PersistentVolume>;
  /** Empty if any node will do. */
  readonly nodeName: string;
  readonly variables?: Readonly<Record<string, string>>;
}

const pollMs = 200;
const defaultTimeoutSeconds = 120;

/** Returns the pod that runs the ConfigMap's `setup` or `teardown` script for a volume. */
export function helperPod(task: HelperTask, config: LocalPathConfig, options: HelperOptions): NewObject<Pod> {
  const { action, volume, nodeName } = task;
  const given = volume.spec.hostPath?.path ?? volume.spec.local?.path ?? '';
  const directory = path.resolve(given);
  const parent = path.dirname(directory);
  if (!path.isAbsolute(given) || parent === '/')
    throw new Error(`invalid path "${given}": it must be absolute, and not directly in /`);
  const size = String(quantityToInteger(String(volume.spec.capacity?.['storage'] ?? 0)));
  const variables = { VOL_DIR: directory, VOL_MODE: 'Filesystem', VOL_SIZE_BYTES: size, ...task.variables };
  const [script, command] = action === 'create' ? ['setup', config.setupCommand] : ['teardown', config.teardownCommand];
  const { metadata, spec } = config.helperPod;
  const [first = { name: '' }, ...others] = spec.containers ?? [];
  const { image = '', env = [], volumeMounts = [] } = first;
  // The kubelet expands $(NAME), and the path can come from a claim's annotation.
  const literal = (text: string): string => text.replaceAll('$', () => '$$');
  const container = {
    ...first,
    image: image === '' || image.includes('kindest/local-path-helper') ? options.helperImage : image,
    command: command ? [command] : ['/bin/sh', `/script/${script}`],
    args: ['-p', literal(directory), '-s', size, '-m', 'Filesystem', '-a', action],
    env: [...env, ...Object.entries(variables).map(([name, value]) => ({ name, value: literal(value) }))],
    volumeMounts: [...volumeMounts, { name: 'data', mountPath: parent }, { name: 'script', mountPath: '/script' }],
    terminationMessagePolicy: 'FallbackToLogsOnError' as const,
  };
  const name = `${metadata?.name ?? 'helper-pod'}-${action}-${volume.metadata.name}`.slice(0, 128);
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { ...metadata, name, namespace: options.namespace },
    spec: {
      tolerations: [{ key: 'node.kubernetes.io/disk-pressure', operator: 'Exists', effect: 'NoSchedule' }],
      ...(nodeName !== '' && { nodeName }),
      ...spec,
      restartPolicy: 'Never',
      serviceAccountName: 'local-path-provisioner-service-account',
      containers: [container, ...others],
      volumes: [
        ...(spec.volumes ?? []),
        { name: 'data', hostPath: { path: parent, type: 'DirectoryOrCreate' } },
        { name: 'script', configMap: { name: configName, items: [] } },
      ],
    },
  };
}

/** Runs the pod to completion and deletes it. Throws if it fails, or if an interrupted attempt has left its pod. */
export async function runHelper(
  client: ApiClient,
  wanted: NewObject<Pod>,
  { cmdTimeoutSeconds }: LocalPathConfig,
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
): Promise<void> {
  const { namespace, name = '' } = wanted.metadata;
  const seconds = cmdTimeoutSeconds || defaultTimeoutSeconds;
  const deadlineMs = clock.monotonicMs() + seconds * 1000;
  try {
    let pod = await client.create(pods, wanted, { signal });
    while (pod.status?.phase !== 'Succeeded') {
      const ended = pod.status?.containerStatuses?.[0]?.state?.terminated;
      if (pod.status?.phase === 'Failed')
        throw new Error(`the pod ${name} failed: ${(ended?.message ?? ended?.reason ?? pod.status.message)?.trim()}`);
      if (clock.monotonicMs() > deadlineMs) throw new Error(`create process timeout after ${seconds} seconds`);
      await sleep(clock, pollMs, { signal });
      pod = await client.get(pods, { namespace, name }, { signal });
    }
  } finally {
    await readOrUndefined(client.delete(pods, { namespace, name }));
  }
}
