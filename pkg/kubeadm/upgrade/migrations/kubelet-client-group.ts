import { kubeletClientBinding } from '../../cluster/cluster-objects.ts';
import { adminGroup } from '../../config/constants.ts';
import { currentCertificate, renewableOf, renewCertificate } from '../../pki/renew.ts';
import type { Migration } from './migration.ts';

/** Release 1.36.0 put the API server's certificate for kubelets in the administrators' group. A binding replaces that. */
export const kubeletClientGroup: Migration = {
  async run({ node: { cluster }, files, session, clock, printLine, isControlPlane, renewsCertificates }) {
    const row = renewableOf(cluster).find(({ name }) => name === 'apiserver-kubelet-client');
    if (!isControlPlane || row === undefined) return;
    const certificate = await currentCertificate(row, cluster, files);
    if (certificate?.subject.organizations.includes(adminGroup) !== true) return;
    await session.apply([kubeletClientBinding]);
    if (!renewsCertificates) return;
    printLine(`[upgrade/migrate] Renewing the ${row.name} certificate without the group ${adminGroup}`);
    await renewCertificate(row, cluster, { files, nowMs: clock.nowMs(), withoutGroup: adminGroup });
  },
};
