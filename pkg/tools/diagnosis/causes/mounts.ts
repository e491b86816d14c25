import type { Container, KeyToPath, Pod, Volume, VolumeMount } from '../../../generated/types/core-v1.ts';
import type { DataEntry, DataReference, Related } from '../model/related.ts';

export interface Mount {
  readonly mount: VolumeMount;
  readonly volume: Volume;
  /** The mount path without a final slash. */
  readonly root: string;
}

/** The part of a container that determines its files and variables. */
export interface ContainerSpec {
  readonly spec: Container;
  readonly pod: { readonly pod: Pod };
}

export function mountsOf({ spec, pod }: ContainerSpec): readonly Mount[] {
  return (spec.volumeMounts ?? []).flatMap((mount) => {
    const volume = pod.pod.spec?.volumes?.find(({ name }) => name === mount.name);
    return volume === undefined ? [] : [{ mount, volume, root: mount.mountPath.replace(/\/+$/, '') }];
  });
}

/** In most images, `/var/run` is a link to `/run`. */
const resolved = (path: string): string => `${path}/`.replace(/^\/var\/run\//, '/run/');

export const isWithin = (path: string, directory: string): boolean => resolved(path).startsWith(resolved(directory));

/** Returns the innermost mount that contains a path. */
export const mountAt = (container: ContainerSpec, path: string): Mount | undefined =>
  mountsOf(container)
    .filter(({ root }) => isWithin(path, root))
    .sort((a, b) => resolved(b.root).length - resolved(a.root).length)[0];

export interface VolumeSource extends DataReference {
  readonly items?: readonly KeyToPath[] | undefined;
  readonly optional?: boolean | undefined;
}

/** Returns the ConfigMaps and Secrets whose keys are a volume's files. */
export function sourcesOf({ configMap, secret, projected }: Volume): readonly VolumeSource[] {
  return [
    { configMap, secret: secret && { ...secret, name: secret.secretName } },
    ...(projected?.sources ?? []),
  ].flatMap((one) => [
    ...(one.configMap ? [{ ...one.configMap, kind: 'ConfigMap' as const, name: one.configMap.name ?? '' }] : []),
    ...(one.secret ? [{ ...one.secret, kind: 'Secret' as const, name: one.secret.name ?? '' }] : []),
  ]);
}

export const referenceName = ({ kind, name }: DataReference): string => `${kind} \`${name}\``;

/** Names a volume with its source, such as "volume `conf` (ConfigMap `web`)". */
export function volumeName(volume: Volume): string {
  const type = Object.keys(volume).find((key) => key !== 'name');
  const claim = volume.persistentVolumeClaim && `PersistentVolumeClaim \`${volume.persistentVolumeClaim.claimName}\``;
  return `volume \`${volume.name}\` (${sourcesOf(volume).map(referenceName).join(', ') || (claim ?? type)})`;
}

/** Reports whether the kubelet writes a volume's files, which makes it read-only. */
export const isProjection = (volume: Volume): boolean =>
  Boolean(volume.configMap ?? volume.secret ?? volume.projected ?? volume.downwardAPI);

export const defaultModeOf = ({ configMap, secret, projected }: Volume): number =>
  (configMap ?? secret ?? projected)?.defaultMode ?? 0o644;

export interface VolumeFile extends DataEntry {
  /** Relative to the volume. */
  readonly path: string;
  readonly key: string;
  readonly source: DataReference;
}

/** Returns the files of a volume that consists of ConfigMaps and Secrets. Otherwise they are unknown. */
export function filesOf(volume: Volume, namespace: string, related: Related): readonly VolumeFile[] | undefined {
  const sources = sourcesOf(volume);
  if (sources.length === 0 || sources.length < (volume.projected?.sources?.length ?? 0)) return undefined;
  const all = sources.map((source) => ({ source, data: related.data(namespace, source) }));
  if (all.some(({ data }) => data === undefined)) return undefined;
  return all.flatMap(({ source, data }) => {
    if (typeof data !== 'object') return [];
    const items = source.items?.length ? source.items : [...data.entries.keys()].map((key) => ({ key, path: key }));
    return items.flatMap(({ key, path }) => {
      const entry = data.entries.get(key);
      return entry === undefined ? [] : [{ ...entry, path, key, source }];
    });
  });
}

/** Returns a container's path relative to the volume that is mounted there. */
export const pathInVolume = ({ mount, root }: Mount, path: string): string =>
  [mount.subPath, resolved(path).slice(resolved(root).length, -1)].filter(Boolean).join('/');

export interface MountedFile extends VolumeFile {
  /** The path in the container. */
  readonly location: string;
}

/** Returns the known files of a container's volumes of one kind, or of both. */
export function mountedFiles(
  container: ContainerSpec,
  related: Related,
  kind?: DataReference['kind'],
): readonly MountedFile[] {
  const { namespace = '' } = container.pod.pod.metadata;
  return mountsOf(container)
    .filter(({ volume }) => sourcesOf(volume).every((source) => source.kind === (kind ?? source.kind)))
    .flatMap(({ mount: { subPath }, volume, root }) =>
      (filesOf(volume, namespace, related) ?? [])
        .filter(({ path }) => !subPath || isWithin(path, subPath))
        .map((file) => ({
          ...file,
          location: subPath ? root + file.path.slice(subPath.length) : `${root}/${file.path}`,
        })),
    );
}

/** Returns a container's command, followed by the scripts from ConfigMaps that it names. */
export function codeOf(container: ContainerSpec, related: Related): string {
  const command = [...(container.spec.command ?? []), ...(container.spec.args ?? [])].join(' ');
  const runsFile = mountsOf(container).some(({ root, volume }) => volume.configMap && command.includes(root));
  const scripts = (runsFile ? mountedFiles(container, related, 'ConfigMap') : []).filter(
    ({ location, text }) =>
      command.includes(location) && (text?.startsWith('#!') || /\.(sh|py|[cm]?js|rb)$/.test(location)),
  );
  return [command, ...scripts.map(({ text = '' }) => text.replace(/^[ \t]*(#|\/\/).*/gm, ''))]
    .join('\n')
    .slice(0, 20_000);
}
