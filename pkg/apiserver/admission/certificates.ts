import { at } from '../../api/behavior.ts';
import type { JsonObject } from '../../base/json.ts';
import { errorMessage } from '../../base/errors.ts';
import { parseRequestPem } from '../../base/x509/request-details.ts';
import type { SubjectName } from '../../base/x509/subject.ts';
import type { AdmissionAttributes, AdmissionPlugin } from '../contracts/admission-plugin.ts';
import type { Authorizer } from '../contracts/authorizer.ts';
import { withoutMaintenanceFields } from '../contracts/object-meta.ts';
import { type User, mastersGroup } from '../contracts/user.ts';
import { forResource, forbid } from './plugin.ts';
import { sameJson } from '../../base/same-json.ts';

const group = 'certificates.k8s.io';
const clientSigner = 'kubernetes.io/kube-apiserver-client';

/** Reports whether the user has the verb on the signer, or on every signer of its domain (example.com/*). */
export async function mayUseSigner(
  authorizer: Authorizer,
  user: User,
  verb: 'approve' | 'sign' | 'attest',
  signer: string,
): Promise<boolean> {
  for (const name of [signer, `${signer.split('/')[0] ?? ''}/*`]) {
    const decision = await authorizer.authorize({
      user,
      verb,
      resourceRequest: true,
      path: '',
      group,
      version: '*',
      resource: 'signers',
      subresource: '',
      namespace: '',
      name,
    });
    if (decision.allowed === true) return true;
  }
  return false;
}

/** Returns the subject of a CertificateSigningRequest. Throws if the request is malformed. */
export function requestedSubject(object: JsonObject | undefined): SubjectName {
  return parseRequestPem(Buffer.from(String(at(object, 'spec', 'request') ?? ''), 'base64').toString()).subject;
}

function signerOf({ oldObject, object }: AdmissionAttributes): string {
  return String(at(oldObject ?? object, 'spec', 'signerName') ?? '');
}

/**
 * Returns the plugins that check permissions on signers: `approve` for approving a request, `sign` for issuing a
 * certificate, `attest` for trust bundles.
 */
export function certificatePlugins(authorizer: Authorizer): readonly AdmissionPlugin[] {
  return [
    {
      name: 'CertificateApproval',
      handles: forResource(['UPDATE'], group, 'certificatesigningrequests/approval'),
      validate: async (attributes) => {
        const signer = signerOf(attributes);
        if (!(await mayUseSigner(authorizer, attributes.user, 'approve', signer)))
          throw forbid(attributes, `user not permitted to approve requests with signerName "${signer}"`);
      },
    },
    {
      name: 'CertificateSigning',
      handles: forResource(['UPDATE'], group, 'certificatesigningrequests/status'),
      validate: async (attributes) => {
        const { object, oldObject } = attributes;
        if (
          ['certificate', 'conditions'].every((field) =>
            sameJson(at(object, 'status', field), at(oldObject, 'status', field)),
          )
        )
          return;
        const signer = signerOf(attributes);
        if (!(await mayUseSigner(authorizer, attributes.user, 'sign', signer)))
          throw forbid(attributes, `user not permitted to sign requests with signerName "${signer}"`);
      },
    },
    {
      name: 'ClusterTrustBundleAttest',
      handles: forResource(['CREATE', 'UPDATE'], group, 'clustertrustbundles'),
      validate: async (attributes) => {
        const { object, oldObject, operation } = attributes;
        const signer = String(at(object, 'spec', 'signerName') ?? '');
        if (
          signer === '' ||
          (operation === 'UPDATE' && sameJson(withoutMaintenanceFields(object), withoutMaintenanceFields(oldObject)))
        )
          return;
        if (!(await mayUseSigner(authorizer, attributes.user, 'attest', signer)))
          throw forbid(attributes, `user not permitted to attest for signerName "${signer}"`);
      },
    },
    {
      name: 'CertificateSubjectRestriction',
      handles: forResource(['CREATE'], group, 'certificatesigningrequests'),
      validate: async (attributes) => {
        if (at(attributes.object, 'spec', 'signerName') !== clientSigner) return;
        let subject: SubjectName;
        try {
          subject = requestedSubject(attributes.object);
        } catch (err) {
          throw forbid(attributes, `failed to parse CSR: ${errorMessage(err)}`);
        }
        if (subject.organizations.includes(mastersGroup))
          throw forbid(attributes, `use of ${clientSigner} signer with ${mastersGroup} group is not allowed`);
      },
    },
  ];
}
