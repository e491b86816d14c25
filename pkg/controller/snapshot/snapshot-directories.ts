import { directoryProvisioner } from '../../api/claim-directories.ts';
import { parseSnapshotHandle } from '../../api/directory-copies.ts';
import { quantityToInteger } from '../../api/quantity.ts';
import { type DirectorySource, sizeOf, SourceError } from '../volume/directory-sources.ts';
import { pointsTo, snapshotGroup, volumeSnapshotContents, volumeSnapshots } from './types.ts';

/** Finds the directory of a VolumeSnapshot, for claims that are restored from it. */
export const snapshotDirectories: DirectorySource = {
  group: snapshotGroup,
  kind: 'VolumeSnapshot',
  find: async (claim, name, { client }, signal) => {
    const { namespace } = claim.metadata;
    const snapshot = await client.get(volumeSnapshots, { namespace, name }, { signal }).catch((cause: unknown) => {
      throw new SourceError(`error getting snapshot ${name} from api server`, { cause });
    });
    const contentName = snapshot.status?.boundVolumeSnapshotContentName;
    if (contentName === undefined) throw new SourceError(`snapshot ${name} not bound`);
    const content = await client.get(volumeSnapshotContents, { name: contentName }, { signal });
    if (!pointsTo(content, snapshot))
      throw new SourceError(`snapshotContent ${contentName} for snapshot ${name} is not bound to it`);
    if (content.spec.driver !== directoryProvisioner)
      throw new SourceError(
        `snapshotContent ${contentName} for snapshot ${name} belongs to the driver ${content.spec.driver}`,
      );
    if (snapshot.status?.readyToUse !== true) throw new SourceError(`snapshot ${name} is not Ready`);
    const place = parseSnapshotHandle(content.status?.snapshotHandle ?? '');
    if (place === undefined) throw new SourceError(`snapshot handle ${name} is not available`);
    const [wanted, least] = [sizeOf(claim), quantityToInteger(snapshot.status.restoreSize ?? '0')];
    if (wanted < least)
      throw new SourceError(
        `requested volume size ${wanted} is less than the size ${least} for the source snapshot ${name}`,
      );
    return place;
  },
};
