/** Warnings for volumes whose driver was removed, and for files with overlapping paths. */
import type { PersistentVolumeClaimSpec, Volume, VolumeProjection } from '../../../generated/types/core-v1.ts';
import { isWholeQuantity } from '../../quantity.ts';
import { withoutTrailingSlashes } from '../../text.ts';
import { searched } from '../../list-search.ts';

/** In the order of upstream's warnings for pods. */
const retired: Readonly<Record<string, string>> = {
  photonPersistentDisk: 'deprecated in v1.11, non-functional in v1.16+',
  gitRepo: 'deprecated in v1.11, and disabled by default in v1.33+',
  scaleIO: 'deprecated in v1.16, non-functional in v1.22+',
  flocker: 'deprecated in v1.22, non-functional in v1.25+',
  storageos: 'deprecated in v1.22, non-functional in v1.25+',
  quobyte: 'deprecated in v1.22, non-functional in v1.25+',
  glusterfs: 'deprecated in v1.25, non-functional in v1.26+',
  cephfs: 'deprecated in v1.28, non-functional in v1.31+',
  rbd: 'deprecated in v1.28, non-functional in v1.31+',
};

const retiredOfVolumes = ['cephfs', 'photonPersistentDisk', 'scaleIO', 'storageos', 'glusterfs', 'rbd'] as const;

/** Warns about removed drivers in a volume of a pod, or in a PersistentVolume. */
export function retiredSourceWarnings(source: object, field: string, persistent: boolean): readonly string[] {
  const order: readonly string[] = persistent ? retiredOfVolumes : Object.keys(retired);
  return order.flatMap((name) =>
    name in source ? [`${field}.${name === 'storageos' ? 'storageOS' : name}: ${retired[name] ?? ''}`] : [],
  );
}

export function claimSpecWarnings(spec: PersistentVolumeClaimSpec | undefined, field: string): readonly string[] {
  return (['requests', 'limits'] as const).flatMap((list) => {
    const value = (spec?.resources?.[list] as Readonly<Record<string, string>> | undefined)?.['storage'];
    return value === undefined || isWholeQuantity(value)
      ? []
      : [`${field}.resources.${list}[storage]: fractional byte value "${value}" is invalid, must be an integer`];
  });
}

export function volumeWarnings(volumes: readonly Volume[] | undefined, field: string): readonly string[] {
  const list = volumes ?? [];
  return [
    ...list.flatMap((volume, index) => {
      const path = `${field}[${String(index)}]`;
      const claim = volume.ephemeral?.volumeClaimTemplate;
      return [
        ...retiredSourceWarnings(volume, path, false),
        ...(claim === undefined ? [] : claimSpecWarnings(claim.spec, `${path}.ephemeral.volumeClaimTemplate.spec`)),
      ];
    }),
    ...list.flatMap(overlapWarnings),
  ];
}

const quoted = (text: string | undefined): string => JSON.stringify(text ?? '');

/** A file of a volume; `source` is set for projected volumes. */
interface Placed {
  readonly path: string;
  readonly source: string;
}

const filesOf = (items: readonly { readonly path: string }[], source = ''): readonly Placed[] =>
  items.map(({ path }) => ({ path, source }));

function overlapWarnings({ name, configMap, secret, downwardAPI, projected }: Volume): readonly string[] {
  const volume = `volume ${quoted(name)}`;
  const sources = projected?.sources ?? [];
  return [
    ...collisions(filesOf(configMap?.items ?? []), `${volume} (ConfigMap ${quoted(configMap?.name)})`),
    ...collisions(filesOf(secret?.items ?? []), `${volume} (Secret ${quoted(secret?.secretName)})`),
    ...collisions(filesOf(downwardAPI?.items ?? []), `${volume} (DownwardAPI)`),
    ...sources
      .filter((source) => Object.keys(source).length === 0)
      .map(() => `${volume} (Projected) has no sources provided`),
    ...collisions(sources.flatMap(projectedFiles), `${volume} (Projected)`),
  ];
}

function projectedFiles({
  configMap,
  secret,
  downwardAPI,
  serviceAccountToken: token,
  clusterTrustBundle: bundle,
  podCertificate: certificate,
}: VolumeProjection): readonly Placed[] {
  if (configMap?.items !== undefined) return filesOf(configMap.items, `ConfigMap ${quoted(configMap.name)}`);
  if (secret?.items !== undefined) return filesOf(secret.items, `Secret ${quoted(secret.name)}`);
  if (downwardAPI?.items !== undefined) return filesOf(downwardAPI.items, 'DownwardAPI');
  if (token !== undefined) return filesOf([token], 'ServiceAccountToken');
  if (certificate !== undefined)
    return [
      { path: certificate.certificateChainPath ?? '', source: 'PodCertificate chain' },
      { path: certificate.keyPath ?? '', source: 'PodCertificate key' },
      { path: certificate.credentialBundlePath ?? '', source: 'PodCertificate credential bundle' },
    ];
  return bundle === undefined
    ? []
    : filesOf([bundle], `ClusterTrustBundle ${quoted(bundle.name ?? bundle.signerName)}`);
}

/** Warns about every file whose path equals, contains or is inside the path of an earlier one. */
function collisions(files: readonly Placed[], title: string): readonly string[] {
  const trimmed = files.map(({ path, source }) => ({ path: withoutTrailingSlashes(path), source }));
  const shown = ({ path, source }: Placed): string => `${quoted(path)}${source === '' ? '' : ` (${source})`}`;
  return trimmed.flatMap((file, index) =>
    searched(trimmed.slice(0, index))
      .filter(({ path }) => overlaps(file.path, path))
      .map((other) => `${title}: overlapping paths: ${shown(file)} with ${shown(other)}`),
  );
}

function overlaps(path: string, other: string): boolean {
  return path !== '' && other !== '' && (`${path}/`.startsWith(`${other}/`) || `${other}/`.startsWith(`${path}/`));
}
