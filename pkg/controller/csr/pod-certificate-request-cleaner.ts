import { parseTime } from '../../api/meta/time.ts';
import { podCertificateRequests } from '../../client/certificate-resources.ts';
import type { ControllerFactory } from '../contracts.ts';
import { expiryLoop } from '../expiry-loop.ts';

const retentionMs = 15 * 60_000;

/** Deletes every PodCertificateRequest after 15 minutes. If it is still pending, the kubelet creates another one. */
export const podCertificateRequestCleaner: ControllerFactory = (context) =>
  expiryLoop(context, context.informers.informer(podCertificateRequests(context.features)), {
    name: 'podcertificaterequest-cleaner-controller',
    expiresAtMs: ({ metadata }) =>
      metadata.deletionTimestamp === undefined ? (parseTime(metadata.creationTimestamp) ?? 0) + retentionMs : undefined,
  });
