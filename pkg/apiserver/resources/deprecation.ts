import { minorOf, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { KindRow } from '../../generated/schema-types.ts';
import { groupVersion } from '../contracts/stored-resources.ts';

/** An API that a later release may remove. */
export interface Deprecation {
  /** The warning that every request gets. */
  readonly warning: string;
  /** The first Kubernetes release without it, "1.38"; '' if none has been named. */
  readonly removedRelease: string;
}

interface Row {
  readonly since: string;
  readonly removed?: string;
  readonly use?: string;
}

const deviceKinds = ['deviceclasses', 'resourceclaims', 'resourceclaimtemplates', 'resourceslices'] as const;

/** The built-in kinds that are deprecated in a supported version. */
const builtIn: Readonly<Record<string, Row>> = {
  'v1/endpoints': { since: '1.33', use: 'discovery.k8s.io/v1 EndpointSlice' },
  'v1/componentstatuses': { since: '1.19' },
  'certificates.k8s.io/v1beta1/clustertrustbundles': {
    since: '1.37',
    removed: '1.40',
    use: 'certificates.k8s.io/v1 ClusterTrustBundle',
  },
  'certificates.k8s.io/v1beta1/podcertificaterequests': {
    since: '1.37',
    removed: '1.40',
    use: 'certificates.k8s.io/v1 PodCertificateRequest',
  },
  'storagemigration.k8s.io/v1beta1/storageversionmigrations': {
    since: '1.37',
    removed: '1.40',
    use: 'storagemigration.k8s.io/v1 StorageVersionMigration',
  },
  'coordination.k8s.io/v1beta1/leasecandidates': { since: '1.36', removed: '1.39' },
  'networking.k8s.io/v1beta1/ipaddresses': { since: '1.34', removed: '1.37' },
  'networking.k8s.io/v1beta1/servicecidrs': { since: '1.34', removed: '1.37' },
  'storage.k8s.io/v1beta1/volumeattributesclasses': {
    since: '1.34',
    removed: '1.37',
    use: 'storage.k8s.io/v1 VolumeAttributesClass',
  },
  ...Object.fromEntries(
    deviceKinds.flatMap((resource) => [
      [`resource.k8s.io/v1beta1/${resource}`, { since: '1.35', removed: '1.38' }],
      [`resource.k8s.io/v1beta2/${resource}`, { since: '1.36', removed: '1.39' }],
    ]),
  ),
};

/** Returns undefined for a built-in API that is not deprecated. */
export function deprecationOf(
  { group, version, plural, kind }: KindRow,
  kubernetesVersion: KubernetesVersion,
): Deprecation | undefined {
  const apiVersion = groupVersion(group, version);
  const row = builtIn[`${apiVersion}/${plural}`];
  if (row === undefined || minorOf(row.since) > minorOf(kubernetesVersion)) return undefined;
  const { since, removed, use } = row;
  const until = removed === undefined ? '' : `, unavailable in v${removed}+`;
  const instead = use === undefined ? '' : `; use ${use}`;
  return {
    warning: `${apiVersion} ${kind} is deprecated in v${since}+${until}${instead}`,
    removedRelease: removed ?? '',
  };
}
