import type { ApiClient } from '../../../pkg/client/api-client.ts';
import { configMaps, secrets } from '../../../pkg/client/resources.ts';
import type { Pod } from '../../../pkg/generated/types/core-v1.ts';

interface Wanted {
  readonly kind: 'ConfigMap' | 'Secret';
  readonly name: string;
  /** Absent for envFrom, which uses all keys. */
  readonly key?: string;
}

/** Returns the ConfigMaps and Secrets that a pod's environment refers to. */
function wantedBy({ spec }: Pod): readonly Wanted[] {
  return spec.containers.flatMap(({ envFrom = [], env = [] }) => [
    ...envFrom.flatMap(({ configMapRef, secretRef }): readonly Wanted[] => [
      ...(configMapRef?.name === undefined ? [] : [{ kind: 'ConfigMap' as const, name: configMapRef.name }]),
      ...(secretRef?.name === undefined ? [] : [{ kind: 'Secret' as const, name: secretRef.name }]),
    ]),
    ...env.flatMap(({ valueFrom }): readonly Wanted[] => {
      const { configMapKeyRef, secretKeyRef } = valueFrom ?? {};
      const reference = configMapKeyRef ?? secretKeyRef;
      if (reference?.name === undefined) return [];
      return [{ kind: secretKeyRef === undefined ? 'ConfigMap' : 'Secret', name: reference.name, key: reference.key }];
    }),
  ]);
}

/** Returns the kubelet's error for a missing ConfigMap, Secret or key, or undefined if all exist. */
export async function missingSettings(client: ApiClient, pod: Pod): Promise<string | undefined> {
  const { namespace = '' } = pod.metadata;
  for (const { kind, name, key } of wantedBy(pod)) {
    const requested =
      kind === 'Secret' ? client.get(secrets, { namespace, name }) : client.get(configMaps, { namespace, name });
    const found = await requested.catch(() => undefined);
    if (found === undefined) return `${kind.toLowerCase()} "${name}" not found`;
    if (key !== undefined && !Object.hasOwn(found.data ?? {}, key))
      return `couldn't find key ${key} in ${kind} ${namespace}/${name}`;
  }
  return undefined;
}
