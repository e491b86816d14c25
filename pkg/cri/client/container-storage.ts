import { readInfo } from './wire-shapes.ts';

/** Where a container's own files are on the node. CRI has no field for this, but runtimes report it as details. */
export interface ContainerStorage {
  /** The upper directory of its overlay, from the Docker runtime. */
  readonly upperDirectory?: string | undefined;
  /** containerd names the snapshot instead. */
  readonly snapshot?: { readonly snapshotter: string; readonly key: string } | undefined;
  /** The directories of the volumes that its image declares, by their paths in the container. */
  readonly imageVolumes: Readonly<Record<string, string>>;
}

interface Details extends Partial<ContainerStorage> {
  readonly snapshotter?: string;
  readonly snapshotKey?: string;
  readonly runtimeSpec?: { readonly mounts?: readonly { readonly source: string; readonly destination: string }[] };
}

export function readContainerStorage(info: string | undefined, containerId: string): ContainerStorage {
  const {
    snapshotter,
    snapshotKey,
    runtimeSpec,
    upperDirectory,
    imageVolumes = {},
  } = (readInfo(info) ?? {}) as Details;
  if (snapshotter === undefined || snapshotKey === undefined) return { upperDirectory, imageVolumes };
  const volumes = (runtimeSpec?.mounts ?? []).filter(({ source }) => source.includes(`/${containerId}/volumes/`));
  return {
    snapshot: { snapshotter, key: snapshotKey },
    imageVolumes: Object.fromEntries(volumes.map(({ destination, source }) => [destination, source])),
  };
}
