import { splitKey } from '../../api/meta/accessors.ts';
import { parseTime } from '../../api/meta/time.ts';
import { podCertificateRequests } from '../../client/certificate-resources.ts';
import { readOrUndefined } from '../../client/client-error.ts';
import { keyOf } from '../../client/resource.ts';
import type { ControllerFactory } from '../contracts.ts';
import { ControllerLoop, enqueueChanges } from '../loop.ts';

const retentionMs = 15 * 60_000;

/** Deletes every PodCertificateRequest after 15 minutes. If it is still pending, the kubelet creates another one. */
export const podCertificateRequestCleaner: ControllerFactory = (context) => {
  const resource = podCertificateRequests(context.features);
  const requests = context.informers.informer(resource);
  const loop = new ControllerLoop(context, {
    name: 'podcertificaterequest-cleaner-controller',
    waitFor: [requests],
    reconcile: async (key, signal) => {
      const metadata = requests.get(key)?.metadata;
      if (metadata === undefined || metadata.deletionTimestamp !== undefined) return {};
      const remainingMs = (parseTime(metadata.creationTimestamp) ?? 0) + retentionMs - context.clock.nowMs();
      if (remainingMs > 0) return { requeueAfterMs: remainingMs };
      await readOrUndefined(
        context.client.delete(resource, splitKey(key), { preconditions: { uid: metadata.uid } }, { signal }),
      );
      return {};
    },
  });
  enqueueChanges(requests, loop.queue, keyOf);
  return loop;
};
