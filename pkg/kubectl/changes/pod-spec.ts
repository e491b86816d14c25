import type { Container, PodSpec } from '../../generated/types/core-v1.ts';
import { Failure } from '../failure.ts';
import type { KubeObject } from '../server/object.ts';

/** The path of the pod spec in each kind. */
const paths: Readonly<Record<string, readonly string[]>> = {
  Pod: ['spec'],
  CronJob: ['spec', 'jobTemplate', 'spec', 'template', 'spec'],
};
const templated = ['Deployment', 'ReplicaSet', 'StatefulSet', 'DaemonSet', 'Job', 'ReplicationController'];

type Fields = Readonly<Record<string, unknown>>;

function pathOf(kind: string): readonly string[] | undefined {
  return paths[kind] ?? (templated.includes(kind) ? ['spec', 'template', 'spec'] : undefined);
}

export function podSpecOf(object: KubeObject): PodSpec | undefined {
  const path = pathOf(object.kind);
  return path?.reduce<unknown>((value, name) => (value as Fields | undefined)?.[name], object) as PodSpec | undefined;
}

/** Throws Failure for a kind without a pod spec. */
export function withPodSpec(object: KubeObject, change: (spec: PodSpec) => PodSpec): KubeObject {
  const path = pathOf(object.kind);
  if (path === undefined)
    throw new Failure(`error: the object is not a pod or does not have a pod template: *v1.${object.kind}`);
  const put = (value: Fields, [name = '', ...rest]: readonly string[]): Fields => ({
    ...value,
    [name]:
      rest.length === 0
        ? change((value[name] ?? { containers: [] }) as PodSpec)
        : put((value[name] ?? {}) as Fields, rest),
  });
  return put(object, path) as KubeObject;
}

/** Whether a name matches a pattern with `*` wildcards. */
function matchesStars(name: string, pattern: string): boolean {
  const parts = pattern.split('*').map((part) => part.replace(/[.+?^${}()|[\]\\]/g, '\\$&'));
  return new RegExp(`^${parts.join('.*')}$`).test(name);
}

export function matchingContainers(spec: PodSpec, pattern: string): readonly Container[] {
  return [...spec.containers, ...(spec.initContainers ?? [])].filter(({ name }) => matchesStars(name, pattern));
}

/** Changes the containers and init containers that match the pattern. */
export function withContainers(spec: PodSpec, pattern: string, change: (container: Container) => Container): PodSpec {
  const each = (list: readonly Container[]): readonly Container[] =>
    list.map((container) => (matchesStars(container.name, pattern) ? change(container) : container));
  return {
    ...spec,
    ...(spec.initContainers !== undefined && { initContainers: each(spec.initContainers) }),
    containers: each(spec.containers),
  };
}
