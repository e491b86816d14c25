import { rmSync } from 'node:fs';
import path from 'node:path';
import { SnapshotDirectories, type Snapshot } from './snapshot-directories.ts';

interface CreateVolumeRequest {
  readonly name: string;
  readonly capacity_range?: { readonly required_bytes?: string };
  readonly volume_content_source?: { readonly snapshot?: { readonly snapshot_id: string } };
}

const capabilities = (...types: readonly string[]): object => ({
  capabilities: types.map((type) => ({ rpc: { type } })),
});

/** The handlers for calls from a driver's sidecars. Volumes stay on the node that created them. */
export function controllerHandlers({
  name,
  directory,
  segments,
}: {
  readonly name: string;
  readonly directory: string;
  readonly segments: Readonly<Record<string, string>>;
}): Readonly<
  Record<'Identity' | 'Controller' | 'GroupController', Readonly<Record<string, (request: never) => object>>>
> {
  const directories = new SnapshotDirectories(directory);
  const group = (id: string, snapshots: readonly Snapshot[]): object => ({
    group_snapshot: {
      group_snapshot_id: id,
      snapshots,
      creation_time: snapshots[0]?.creation_time,
      ready_to_use: true,
    },
  });
  return {
    Identity: {
      GetPluginInfo: () => ({ name, vendor_version: '1' }),
      GetPluginCapabilities: () => ({
        capabilities: ['CONTROLLER_SERVICE', 'VOLUME_ACCESSIBILITY_CONSTRAINTS', 'GROUP_CONTROLLER_SERVICE'].map(
          (type) => ({ service: { type } }),
        ),
      }),
      Probe: () => ({}),
    },
    Controller: {
      ControllerGetCapabilities: () => capabilities('CREATE_DELETE_VOLUME', 'CREATE_DELETE_SNAPSHOT', 'LIST_SNAPSHOTS'),
      CreateVolume: ({ name: id, capacity_range: range, volume_content_source: source }: CreateVolumeRequest) => {
        directories.makeVolume(id, source?.snapshot?.snapshot_id);
        return {
          volume: {
            capacity_bytes: range?.required_bytes,
            volume_id: id,
            content_source: source,
            accessible_topology: [{ segments }],
          },
        };
      },
      DeleteVolume: ({ volume_id: id }: { readonly volume_id: string }) => {
        rmSync(path.join(directory, id), { recursive: true, force: true });
        return {};
      },
      CreateSnapshot: ({
        name: id,
        source_volume_id: volume,
      }: {
        readonly name: string;
        readonly source_volume_id: string;
      }) => ({
        snapshot: directories.take(id, volume),
      }),
      DeleteSnapshot: ({ snapshot_id: id }: { readonly snapshot_id: string }) => {
        directories.remove(id);
        return {};
      },
      ListSnapshots: ({
        snapshot_id: id,
        source_volume_id: volume,
      }: {
        readonly snapshot_id?: string;
        readonly source_volume_id?: string;
      }) => ({
        entries: directories
          .list()
          .filter(
            (snapshot) =>
              (id === undefined || snapshot.snapshot_id === id) &&
              (volume === undefined || snapshot.source_volume_id === volume),
          )
          .map((snapshot) => ({ snapshot })),
      }),
    },
    GroupController: {
      GroupControllerGetCapabilities: () => capabilities('CREATE_DELETE_GET_VOLUME_GROUP_SNAPSHOT'),
      CreateVolumeGroupSnapshot: ({
        name: id,
        source_volume_ids: volumes,
      }: {
        readonly name: string;
        readonly source_volume_ids: readonly string[];
      }) =>
        group(
          id,
          volumes.map((volume) => directories.take(`${id}-${volume}`, volume, id)),
        ),
      DeleteVolumeGroupSnapshot: ({ snapshot_ids: ids }: { readonly snapshot_ids: readonly string[] }) => {
        for (const id of ids) directories.remove(id);
        return {};
      },
      GetVolumeGroupSnapshot: ({ group_snapshot_id: id }: { readonly group_snapshot_id: string }) => {
        const snapshots = directories.list().filter(({ group_snapshot_id: of }) => of === id);
        if (snapshots.length === 0) throw new Error(`there is no group ${id}`);
        return group(id, snapshots);
      },
    },
  };
}
