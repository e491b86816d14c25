import { sameTyped } from '../../base/same-json.ts';
import type { PodTemplateSpec } from '../../generated/types/core-v1.ts';
import { asJson } from '../server/object.ts';

/** Removes the pod-template-hash label. */
export function withoutHash({ metadata, ...template }: PodTemplateSpec): PodTemplateSpec {
  const { 'pod-template-hash': _, ...labels } = metadata?.labels ?? {};
  return { ...template, metadata: { ...metadata, labels } };
}

export function samePodTemplate(a: PodTemplateSpec, b: PodTemplateSpec): boolean {
  return sameTyped(asJson(withoutHash(a)), asJson(withoutHash(b)));
}
