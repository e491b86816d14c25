import type { Pod } from '../../generated/types/core-v1.ts';
import { configSeenAnnotation, configSourceAnnotation } from '../contracts/labels.ts';

/**
 * Returns a pod from the API server with the annotations that say where it came from and when. They exist only on the
 * node, where the downward API and the runtime show them. `known` is the pod's previous version, if there is one.
 */
export function withSourceAnnotations(pod: Pod, known: Pod | undefined, nowMs: number): Pod {
  const seen =
    known?.metadata.annotations?.[configSeenAnnotation] ?? new Date(nowMs).toISOString().replace('Z', '000000Z');
  const annotations = { ...pod.metadata.annotations, [configSeenAnnotation]: seen, [configSourceAnnotation]: 'api' };
  return { ...pod, metadata: { ...pod.metadata, annotations } };
}
