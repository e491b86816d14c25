import { signRequest, type KeyPair } from '../../base/pki/certificates.ts';
import { parseSigningRequest, type ParsedSigningRequest } from '../../base/pki/signing-requests.ts';
import { firstCertificate } from '../../base/crypto/parse-certificates.ts';
import { attempt, errorMessage } from '../../base/errors.ts';
import { formatTime } from '../../api/meta/time.ts';
import { sameJson } from '../../base/same-json.ts';
import { hasCode } from '../../client/client-error.ts';
import { keyOf, type Persisted } from '../../client/resource.ts';
import { certificateSigningRequests, nodes } from '../../client/resources.ts';
import type { SubjectAccessReview } from '../../generated/types/authorization-v1.ts';
import type {
  CertificateSigningRequest,
  CertificateSigningRequestCondition,
} from '../../generated/types/certificates-v1.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { expiryLoop } from '../expiry-loop.ts';
import { ControllerLoop, enqueueChanges } from '../loop.ts';
import { grantFor } from './grant.ts';
import { expiryMs, isDecided, isIssued, pemOf, requestCondition } from './csr-state.ts';
import { approvalPermissions, requestingNode, servesOwnAddresses, signers, validateForSigner } from './recognize.ts';

/**
 * Approves certificate requests of kubelets: client certificates when a SubjectAccessReview allows it, and serving
 * certificates that name only the node's own addresses.
 */
export const csrApprovingController: ControllerFactory = (context) => {
  const requests = context.informers.informer(certificateSigningRequests);
  const nodeInformer = context.informers.informer(nodes);
  const loop = new ControllerLoop(context, {
    name: 'certificatesigningrequest-approving-controller',
    waitFor: [requests, nodeInformer],
    reconcile: async (name, signal) => {
      const csr = requests.get(name);
      if (csr === undefined || isIssued(csr) || isDecided(csr) || requestCondition(csr, 'Failed') !== undefined) return;
      const parsed = attempt(() => parseSigningRequest(pemOf(csr)));
      if (parsed === undefined) return;
      const nodeName = requestingNode(csr.spec);
      if (servesOwnAddresses(csr.spec, parsed, nodeName === undefined ? undefined : nodeInformer.get(nodeName))) {
        await approve(
          context,
          csr,
          "Auto approving kubelet serving certificate for the node's own addresses.",
          signal,
        ).catch((err: unknown) => {
          // With upstream's bootstrap roles an administrator approves these, unless the cluster grants the controller
          // this permission.
          if (!hasCode(err, 'forbidden')) throw err;
          context.logger.info(
            { csr: name },
            'not allowed to approve kubelet serving certificates; an administrator must approve this request',
          );
        });
        return;
      }
      const permissions = approvalPermissions(csr.spec, parsed);
      for (const permission of permissions) {
        if (!(await isApprovalAllowed(context, csr, permission, signal))) continue;
        await approve(
          context,
          csr,
          `Auto approving ${permission === 'selfnodeclient' ? 'self ' : ''}kubelet client certificate after SubjectAccessReview.`,
          signal,
        );
        return;
      }
      if (permissions.length > 0)
        throw new Error(`recognized csr "${name}" but subject access review was not approved`);
    },
  });
  enqueueChanges(requests, loop.queue, keyOf);
  // A kubelet may request its serving certificate before its Node exists or has addresses.
  nodeInformer.onChange(({ kind, object, previous }) => {
    if (kind === 'deleted' || sameJson(object.status?.addresses, previous?.status?.addresses)) return;
    for (const csr of requests.list())
      if (!isDecided(csr) && requestingNode(csr.spec) === object.metadata.name) loop.queue.add(keyOf(csr));
  });
  return loop;
};

async function isApprovalAllowed(
  context: ControllerContext,
  { spec }: Persisted<CertificateSigningRequest>,
  permission: string,
  signal: AbortSignal,
): Promise<boolean> {
  const { username, uid, groups, extra } = spec;
  const review = await context.client.raw<SubjectAccessReview>(
    'POST',
    '/apis/authorization.k8s.io/v1/subjectaccessreviews',
    {
      apiVersion: 'authorization.k8s.io/v1',
      kind: 'SubjectAccessReview',
      spec: {
        user: username,
        uid,
        groups,
        extra,
        resourceAttributes: {
          group: 'certificates.k8s.io',
          version: '*',
          resource: 'certificatesigningrequests',
          subresource: permission,
          verb: 'create',
        },
      },
    },
    { signal },
  );
  return review.status.allowed;
}

async function approve(
  context: ControllerContext,
  csr: Persisted<CertificateSigningRequest>,
  message: string,
  signal: AbortSignal,
): Promise<void> {
  const now = formatTime(context.clock.nowMs());
  const condition: CertificateSigningRequestCondition = {
    type: 'Approved',
    status: 'True',
    reason: 'AutoApproved',
    message,
    lastUpdateTime: now,
    lastTransitionTime: now,
  };
  const status = { ...csr.status, conditions: [...(csr.status?.conditions ?? []), condition] };
  await context.client.update(certificateSigningRequests, { ...csr, status }, { subresource: 'approval', signal });
}

export interface SigningOptions {
  /** By signer name. Requests for a signer without a key stay unsigned. */
  readonly authorities: Readonly<Record<string, KeyPair>>;
  readonly durationMs: number;
}

/** Signs approved requests for the four signers that are built into Kubernetes. */
export const csrSigningController =
  (options: SigningOptions): ControllerFactory =>
  (context) => {
    const requests = context.informers.informer(certificateSigningRequests);
    const loop = new ControllerLoop(context, {
      name: 'certificatesigningrequest-signing-controller',
      waitFor: [requests],
      reconcile: async (name, signal) => {
        const csr = requests.get(name);
        if (
          csr === undefined ||
          isIssued(csr) ||
          requestCondition(csr, 'Approved') === undefined ||
          requestCondition(csr, 'Denied') !== undefined ||
          requestCondition(csr, 'Failed') !== undefined
        )
          return;
        const ca = options.authorities[csr.spec.signerName];
        if (ca === undefined) return;
        const outcome = await sign(context, csr, ca, options.durationMs);
        const status =
          'fault' in outcome
            ? {
                ...csr.status,
                conditions: [...(csr.status?.conditions ?? []), failedCondition(outcome.fault, context.clock.nowMs())],
              }
            : { ...csr.status, certificate: Buffer.from(outcome.certPem).toString('base64') };
        if ('fault' in outcome && csr.spec.signerName === signers.legacy) return;
        await context.client.update(certificateSigningRequests, { ...csr, status }, { subresource: 'status', signal });
      },
    });
    enqueueChanges(requests, loop.queue, keyOf);
    return loop;
  };

async function sign(
  context: ControllerContext,
  csr: Persisted<CertificateSigningRequest>,
  ca: KeyPair,
  durationMs: number,
): Promise<{ readonly certPem: string } | { readonly fault: string }> {
  let parsed: ParsedSigningRequest;
  try {
    parsed = parseSigningRequest(pemOf(csr));
  } catch (err) {
    return { fault: `unable to parse csr "${csr.metadata.name}": ${errorMessage(err)}` };
  }
  const fault = validateForSigner(csr.spec, parsed);
  if (fault !== undefined) return { fault };
  const caExpiryMs = firstCertificate(ca.certPem).notAfterMs;
  const grant = grantFor(csr.spec, { durationMs, caExpiryMs, nowMs: context.clock.nowMs() });
  return { certPem: signRequest(ca, pemOf(csr), grant) };
}

function failedCondition(message: string, nowMs: number): CertificateSigningRequestCondition {
  const now = formatTime(nowMs);
  return {
    type: 'Failed',
    status: 'True',
    reason: 'SignerValidationFailure',
    message,
    lastUpdateTime: now,
    lastTransitionTime: now,
  };
}

/** Removes requests one hour after they were decided, and undecided ones after a day. */
export const csrCleaningController: ControllerFactory = (context) =>
  expiryLoop(context, context.informers.informer(certificateSigningRequests), {
    name: 'certificatesigningrequest-cleaner-controller',
    expiresAtMs: expiryMs,
  });
