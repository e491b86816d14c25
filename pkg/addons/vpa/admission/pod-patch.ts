import type { JsonValue } from '../../../base/json.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import { quantitiesOf } from '../amounts.ts';
import type { ContainerResources } from '../pod-resources.ts';

export interface PatchOperation {
  readonly op: 'add';
  readonly path: string;
  readonly value: JsonValue;
}

/** Returns the JSON patch that sets a pod's resources and upstream's annotations. */
export function podPatch(
  { metadata, spec }: Pick<Pod, 'metadata' | 'spec'>,
  autoscaler: string,
  wanted: readonly ContainerResources[],
): readonly PatchOperation[] {
  const changes = wanted.map(({ index, requests, limits }) => {
    const present = spec.containers[index]?.resources ?? {};
    const [requested, limited] = [quantitiesOf(requests), quantitiesOf(limits)];
    const value: JsonValue = {
      ...present,
      requests: { ...present.requests, ...requested },
      ...(Object.keys({ ...present.limits, ...limited }).length > 0 && { limits: { ...present.limits, ...limited } }),
    } as JsonValue;
    const words = [
      ...Object.keys(requested).map((name) => `${name} request`),
      ...Object.keys(limited).map((name) => `${name} limit`),
    ];
    return { index, value, text: `container ${index}: ${words.join(', ')}` };
  });
  if (changes.length === 0) return [];
  const annotations = {
    ...metadata.annotations,
    vpaObservedContainers: spec.containers.map(({ name }) => name).join(', '),
    vpaUpdates: `Pod resources updated by ${autoscaler}: ${changes.map(({ text }) => text).join('; ')}`,
  };
  return [
    ...changes.map(({ index, value }) => ({
      op: 'add' as const,
      path: `/spec/containers/${index}/resources`,
      value,
    })),
    { op: 'add', path: '/metadata/annotations', value: annotations },
  ];
}
