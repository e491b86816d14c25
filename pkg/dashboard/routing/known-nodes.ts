import type { Node } from '../../generated/types/core-v1.ts';
import type { Machine, Model } from '../model/model.ts';

/** Who may not list nodes still finds their names in the pods. At least one, which may be nameless. */
export function machinesSeen({ machines, workloads }: Pick<Model, 'machines' | 'workloads'>): readonly Machine[] {
  if (machines.length > 0) return machines;
  const names = new Set(
    workloads.flatMap(({ pods }) => pods.flatMap(({ machine }) => (machine === '' ? [] : machine))),
  );
  const known = names.size === 0 ? [''] : [...names].sort();
  return known.map((name) => ({
    name,
    node: { metadata: { name } } as Node,
    ready: true,
    cores: 0,
    asked: 0,
  }));
}
