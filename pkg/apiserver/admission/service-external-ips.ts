import type { Service } from '../../generated/types/core-v1.ts';
import type { AdmissionPlugin } from '../contracts/admission-plugin.ts';
import { forResource, forbid } from './plugin.ts';
import { isListed } from '../../api/list-search.ts';

/** Rejects new external IPs of Services: a user who can set them could intercept traffic to other addresses. */
export const denyServiceExternalIps: AdmissionPlugin = {
  name: 'DenyServiceExternalIPs',
  handles: forResource(['CREATE', 'UPDATE'], '', 'services'),
  validate: (attributes) => {
    const addresses = (object: unknown): readonly string[] => (object as Service | undefined)?.spec.externalIPs ?? [];
    const before = addresses(attributes.oldObject);
    if (addresses(attributes.object).every((address) => isListed(before, address))) return Promise.resolve();
    return Promise.reject(forbid(attributes, 'Use of external IPs is denied by admission control'));
  },
};
