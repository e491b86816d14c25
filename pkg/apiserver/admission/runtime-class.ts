import { compareQuantities } from '../../api/quantity.ts';
import { withSpec } from '../../api/strategy.ts';
import type { RuntimeClass } from '../../generated/types/node-v1.ts';
import type { AdmissionPlugin } from '../contracts/admission-plugin.ts';
import { type ServerDeps } from '../contracts/server-deps.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { forResource, podOf, forbid } from './plugin.ts';
import { mergeTolerations } from './pod-tolerations.ts';

const otherOverhead = "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead";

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
      if (name === '') return attributes.object;
      const found = await find(name);
      if (found === undefined) throw forbid(attributes, `pod rejected: RuntimeClass "${name}" not found`);
      const changes: Record<string, unknown> = {};
      const fixed = found.overhead?.podFixed;
      if (fixed !== undefined) {
        if (spec.overhead !== undefined && !sameQuantities(spec.overhead, fixed))
          throw forbid(attributes, otherOverhead);
        changes['overhead'] = fixed;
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
    validate: async (attributes) => {
      const { overhead, runtimeClassName = '' } = podOf(attributes.object ?? {}).spec;
      if (overhead === undefined) return;
      const fixed = runtimeClassName === '' ? undefined : (await find(runtimeClassName))?.overhead?.podFixed;
      if (fixed === undefined)
        throw forbid(attributes, 'pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead');
      if (!sameQuantities(overhead, fixed)) throw forbid(attributes, otherOverhead);
    },
  };
}

type Quantities = Readonly<Record<string, string | undefined>>;

function sameQuantities(a: Quantities, b: Quantities): boolean {
  return (
    Object.keys(a).length === Object.keys(b).length &&
    Object.entries(a).every(([name, value = '0']) => b[name] !== undefined && compareQuantities(value, b[name]) === 0)
  );
}
