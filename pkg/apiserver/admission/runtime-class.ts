import { compareQuantities } from '../../api/quantity.ts';
import { withSpec } from '../../api/strategy.ts';
import type { RuntimeClass } from '../../generated/types/node-v1.ts';
import type { AdmissionPlugin } from '../contracts/admission-plugin.ts';
import { type ServerDeps } from '../contracts/server-deps.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { forResource, podOf, forbid } from './plugin.ts';
import { mergeTolerations } from './pod-tolerations.ts';

/** Copies the overhead, node selector and tolerations of the RuntimeClass to the pod. */
export function runtimeClassPlugin({ storage }: Pick<ServerDeps, 'storage'>): AdmissionPlugin {
  const find = async (name: string): Promise<RuntimeClass | undefined> => {
    for (const match of ['any', 'latest'] as const) {
      const stored = await storage.get(storedAt('node.k8s.io', 'runtimeclasses'), { namespace: '', name }, { match });
      if (stored !== undefined) return stored.object as RuntimeClass;
    }
    return undefined;
  };
  return {
    name: 'RuntimeClass',
    handles: forResource(['CREATE'], '', 'pods'),
    mutate: async (attributes) => {
      const { spec } = podOf(attributes.object);
      const name = spec.runtimeClassName ?? '';
      if (name === '') {
        if (Object.keys(spec.overhead ?? {}).length > 0)
          throw forbid(
            attributes,
            'pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead',
          );
        return attributes.object;
      }
      const found = await find(name);
      if (found === undefined) throw forbid(attributes, `pod rejected: RuntimeClass "${name}" not found`);
      const changes: Record<string, unknown> = {};
      const fixed = found.overhead?.podFixed as Readonly<Record<string, string>> | undefined;
      if (fixed !== undefined) {
        if (spec.overhead !== undefined && !sameQuantities(spec.overhead as Readonly<Record<string, string>>, fixed))
          throw forbid(attributes, "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead");
        changes['overhead'] = fixed;
      } else if (Object.keys(spec.overhead ?? {}).length > 0) {
        throw forbid(attributes, 'pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead');
      }
      for (const [key, value] of Object.entries(found.scheduling?.nodeSelector ?? {}).sort()) {
        const own = spec.nodeSelector?.[key];
        if (own !== undefined && own !== value)
          throw forbid(
            attributes,
            `conflict: runtimeClass.scheduling.nodeSelector[${key}] = ${value}; pod.spec.nodeSelector[${key}] = ${own}`,
          );
        changes['nodeSelector'] = { ...spec.nodeSelector, ...found.scheduling?.nodeSelector };
      }
      const wanted = found.scheduling?.tolerations ?? [];
      if (wanted.length > 0) changes['tolerations'] = mergeTolerations(spec.tolerations ?? [], wanted);
      return withSpec(attributes.object, changes);
    },
  };
}

function sameQuantities(a: Readonly<Record<string, string>>, b: Readonly<Record<string, string>>): boolean {
  return (
    Object.keys(a).length === Object.keys(b).length &&
    Object.entries(a).every(([name, value]) => b[name] !== undefined && compareQuantities(value, b[name]) === 0)
  );
}
