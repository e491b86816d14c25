import { at } from '../../api/behavior.ts';
import { isExtendedResource } from '../../api/kinds/core/resource-names.ts';
import { computeQosClass } from '../../api/resources.ts';
import { parseJson } from '../../api/decode/json-text.ts';
import { withSpec } from '../../api/strategy.ts';
import { isJsonObject, type JsonValue } from '../../base/json.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Toleration } from '../../generated/types/core-v1.ts';
import type { ServerDeps } from '../contracts/server-deps.ts';
import { ApiError } from '../contracts/api-error.ts';
import type { AdmissionPlugin } from '../contracts/admission-plugin.ts';
import { namespaceOf } from '../objects/namespace-of.ts';
import { forResource, podOf } from './plugin.ts';
import { sameJson } from '../../base/same-json.ts';
import { spend, withinWork } from '../../base/work.ts';

const defaultsAnnotation = 'scheduler.alpha.kubernetes.io/defaultTolerations';
const whitelistAnnotation = 'scheduler.alpha.kubernetes.io/tolerationsWhitelist';

/** The cluster-wide defaults, for namespaces without annotations. */
export interface TolerationRestriction {
  readonly default: readonly Toleration[];
  readonly whitelist: readonly Toleration[];
}

/** Reports whether `wide` tolerates everything that `narrow` does. */
function covers(wide: Toleration, narrow: Toleration): boolean {
  if (sameJson(wide as never, narrow as never)) return true;
  const { key = '', operator = 'Equal', effect = '', value = '', tolerationSeconds } = wide;
  if ((narrow.key ?? '') !== key && (key !== '' || operator !== 'Exists')) return false;
  if ((narrow.effect ?? '') !== effect && effect !== '') return false;
  if (
    effect === 'NoExecute' &&
    tolerationSeconds !== undefined &&
    (narrow.tolerationSeconds === undefined || narrow.tolerationSeconds > tolerationSeconds)
  )
    return false;
  if (operator === 'Exists') return true;
  return (
    (operator === 'Equal' || (operator as string) === '') &&
    (narrow.operator === undefined || (narrow.operator as string) === '' || narrow.operator === 'Equal') &&
    (narrow.value ?? '') === value
  );
}

/** Merges both lists without tolerations that another one covers; of equal ones the first is kept. */
export function mergeTolerations(first: readonly Toleration[], second: readonly Toleration[]): readonly Toleration[] {
  const all = [...first, ...second];
  withinWork(() => spend(all.length ** 2 / 2));
  const merged: Toleration[] = [];
  for (const [index, one] of all.entries()) {
    const covered =
      merged.some((kept) => covers(kept, one)) ||
      all.slice(index + 1).some((later) => covers(later, one) && !sameJson(later as never, one as never));
    if (!covered) merged.push(one);
  }
  return merged;
}

const serverError = (message: string): ApiError => new ApiError(500, '', message);

/**
 * Adds the default tolerations of the namespace to its pods, and rejects tolerations that are not on its whitelist.
 * Both come from annotations of the namespace, or from the cluster configuration.
 */
export function podTolerationRestriction(
  config: TolerationRestriction,
  deps: Pick<ServerDeps, 'storage' | 'features'>,
): AdmissionPlugin {
  const annotated = async (namespace: string, annotation: string): Promise<readonly Toleration[] | undefined> => {
    const text = at(await namespaceOf(deps, namespace), 'metadata', 'annotations', annotation);
    if (typeof text !== 'string') return undefined;
    return text === '' ? [] : parseTolerations(text);
  };
  return {
    name: 'PodTolerationRestriction',
    handles: forResource(['CREATE', 'UPDATE'], '', 'pods'),
    mutate: async ({ object, operation, namespace }) => {
      const pod = podOf(object);
      const extra =
        operation === 'CREATE' ? [...((await annotated(namespace, defaultsAnnotation)) ?? config.default)] : [];
      const quality = at(object, 'status', 'qosClass') ?? computeQosClass(pod, deps.features);
      if (quality !== 'BestEffort')
        extra.push({ key: 'node.kubernetes.io/memory-pressure', operator: 'Exists', effect: 'NoSchedule' });
      return extra.length === 0
        ? object
        : withSpec(object, { tolerations: mergeTolerations(pod.spec.tolerations ?? [], extra) });
    },
    validate: async ({ object, namespace }) => {
      const own = object === undefined ? [] : (podOf(object).spec.tolerations ?? []);
      if (own.length === 0) return;
      const named = await annotated(namespace, whitelistAnnotation);
      const whitelist = named ?? config.whitelist;
      if (whitelist.length === 0 || own.every((one) => whitelist.some((allowed) => covers(allowed, one)))) return;
      throw serverError(
        `pod tolerations (possibly merged with namespace default tolerations) conflict with its ${named === undefined ? 'cluster' : 'namespace'} whitelist`,
      );
    },
  };
}

function parseTolerations(text: string): readonly Toleration[] {
  let value: JsonValue;
  try {
    value = parseJson(text).value as JsonValue;
  } catch (err) {
    throw serverError(errorMessage(err));
  }
  if (!Array.isArray(value) || !value.every(isJsonObject))
    throw serverError('json: cannot unmarshal value into Go value of type []v1.Toleration');
  return value as readonly Toleration[];
}

/**
 * Adds a toleration for each device that a pod requests. Nodes with devices have a taint of that name, which keeps
 * other pods off.
 */
export const extendedResourceToleration: AdmissionPlugin = {
  name: 'ExtendedResourceToleration',
  handles: forResource(['CREATE', 'UPDATE'], '', 'pods'),
  mutate: ({ object }) => {
    const { spec } = podOf(object);
    const names = new Set(
      [...(spec.containers ?? []), ...(spec.initContainers ?? [])]
        .flatMap((container) => Object.keys(container.resources?.requests ?? {}))
        .filter(isExtendedResource),
    );
    const own = [...(spec.tolerations ?? [])];
    for (const key of [...names].sort()) {
      const wanted: Toleration = { key, operator: 'Exists', effect: 'NoSchedule' };
      const at = own.findIndex((one) => one.key === key && one.operator === 'Exists' && one.effect === 'NoSchedule');
      if (at < 0) own.push(wanted);
      else own[at] = wanted;
    }
    return Promise.resolve(names.size === 0 ? object : withSpec(object, { tolerations: own }));
  },
};
