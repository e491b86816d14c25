import { at } from '../../../pkg/api/behavior.ts';
import { metadataOf } from '../../../pkg/api/meta/accessors.ts';
import type { JsonObject } from '../../../pkg/base/json.ts';
import type { Step } from '../step.ts';

const longAgo = '2020-01-01T00:00:00Z';
const finalPhases: Readonly<Record<string, string>> = { fail: 'Failed', done: 'Succeeded' };

/** Returns the requests that a kubelet would send for a pod. The image is `ready`, `unready`, `done` or `fail`. */
export function kubeletSteps(pod: JsonObject): readonly Step[] {
  if (at(pod, 'spec', 'nodeName') === undefined) return [];
  const { name, namespace, uid, deletionTimestamp, deletionGracePeriodSeconds } = metadataOf(pod);
  const path = `/api/v1/namespaces/${String(namespace)}/pods/${String(name)}`;
  const [image = ''] = String(at(pod, 'spec', 'containers', 0, 'image')).split(':');
  const phase = deletionTimestamp === undefined ? (finalPhases[image] ?? 'Running') : 'Failed';
  const ready = phase === 'Running' && image === 'ready';
  const terminated = { exitCode: phase === 'Failed' ? 42 : 0, finishedAt: longAgo };
  const status = {
    phase,
    podIP: `192.0.2.${Number.parseInt(String(uid).slice(0, 2), 16)}`,
    containerStatuses: [{ name: 'c', image, ready, state: phase === 'Running' ? { running: {} } : { terminated } }],
    conditions: [{ type: 'Ready', status: ready ? 'True' : 'False', lastTransitionTime: longAgo }],
  };
  const steps: Step[] = [];
  const reported = at(pod, 'status', 'phase');
  if (reported !== phase && (reported === 'Pending' || reported === 'Running'))
    steps.push({ method: 'PATCH', patch: 'strategic', path: `${path}/status`, body: { metadata: { uid }, status } });
  if (Number(deletionGracePeriodSeconds) > 0)
    steps.push({ method: 'DELETE', path, body: { gracePeriodSeconds: 0, preconditions: { uid } } });
  return steps;
}
