/** A fork must not write to the files of its source, so it inherits only read-only mounts. */
import { existsSync } from 'node:fs';
import { advice, type Advice, formatAdvice, setting } from '../../base/advice.ts';
import { OptionError } from '../../base/option-error.ts';
import { shareNode, type HostMount } from '../model/config/cluster-settings.ts';
import { flagFiles } from '../host/host-paths.ts';
import type { CompleteSpec } from '../model/settings/cluster-spec.ts';
import { holdsVolumes } from './mounted-volumes.ts';

export interface ForkedMounts {
  readonly mounts: readonly HostMount[];
  /** Lines that say what the fork does without each writable mount of its source. */
  readonly notices: readonly Advice[];
}

/** Returns a mount for each file of the source's flags that `mounts` lack. The components cannot start without it. */
function missingFlagFiles(source: CompleteSpec, mounts: readonly HostMount[]): readonly HostMount[] {
  const provided = flagFiles({ ...source, mounts }).filter(({ hostPath }) => hostPath && existsSync(hostPath));
  const missing = new Map<string, HostMount>();
  for (const { arg, nodePath, hostPath } of flagFiles(source)) {
    if (hostPath === undefined || provided.some((file) => file.arg === arg)) continue;
    missing.set(nodePath, { hostPath, nodePath, readOnly: true, isFile: true });
  }
  return [...missing.values()];
}

function noticeOf(mount: HostMount): Advice {
  return holdsVolumes(mount)
    ? `The fork gets a copy of the volumes in ${mount.hostPath}, and does not mount that directory`
    : advice`Warning: the fork does not get the writable mount ${mount.hostPath}; pass ${setting('mount')} to give it a directory at ${mount.nodePath}`;
}

/** `requested` adds to the inherited mounts, and replaces those at the same paths. An empty list replaces them all. */
export function forkedMounts(source: CompleteSpec, requested: readonly HostMount[] | undefined): ForkedMounts {
  const own = requested ?? [];
  const ofVolumes = own.find(holdsVolumes);
  if (ofVolumes !== undefined) {
    throw new OptionError(
      advice`${setting('mount')}: ${ofVolumes.nodePath} would hide the fork's copy of the volumes; omit this mount`,
    );
  }
  const isReplaced = (mount: HostMount): boolean =>
    requested?.length === 0 || own.some((other) => other.nodePath === mount.nodePath && shareNode(other, mount));
  const remaining = source.mounts.filter((mount) => !isReplaced(mount));
  const mounts = [...remaining.filter(({ readOnly }) => readOnly), ...own];
  const notices = remaining.filter(({ readOnly }) => !readOnly).map(noticeOf);
  return {
    mounts: [...mounts, ...missingFlagFiles(source, mounts)],
    notices: [...new Map(notices.map((notice) => [formatAdvice(notice), notice])).values()],
  };
}
