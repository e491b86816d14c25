import { isPodActive } from '../../../api/pod.ts';
import { claimNames } from '../../../api/volumes.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import { untranslated } from '../model/language.ts';
import { relatedResources } from '../model/related.ts';
import { blockedSurge } from '../rules/surge.ts';
import { effectiveUser, firstCause, type Cause, type Failure, type Join } from './failure.ts';
import { isProjection, isWithin, mountAt, mountsOf, pathInVolume, volumeName, type Mount } from './mounts.ts';
import type { Symptom } from './symptoms.ts';

/** Finds another running pod that uses the same claim or hostPath. */
function otherUser({ volume }: Mount, { view, context, workload }: Failure): Pod | undefined {
  const own = view.pod.pod;
  const { persistentVolumeClaim: claim, hostPath } = volume;
  const shares = (pod: Pod): boolean =>
    claim === undefined
      ? hostPath !== undefined &&
        pod.spec?.nodeName === own.spec?.nodeName &&
        pod.spec?.volumes?.some((one) => one.hostPath?.path === hostPath.path) === true
      : claimNames(pod).includes(claim.claimName);
  return context.related
    .list<Pod>(relatedResources.pods, workload.namespace)
    ?.find(
      (pod) =>
        pod.metadata.uid !== own.metadata.uid &&
        isPodActive(pod) &&
        pod.status?.containerStatuses?.some(({ state }) => state?.running) &&
        shares(pod),
    );
}

/** Names another workload that mounts the same claim as another user. */
export function otherWriter(
  { volume }: Mount,
  user: number | undefined,
  { context, workload }: Failure,
): string | undefined {
  const claim = volume.persistentVolumeClaim?.claimName;
  const differs = ({ spec }: Pod): boolean =>
    spec?.containers.every(
      ({ securityContext }) => (securityContext?.runAsUser ?? spec.securityContext?.runAsUser) !== user,
    ) === true;
  const other =
    claim === undefined || !user
      ? undefined
      : context.workloads.find(
          (one) =>
            one !== workload &&
            one.namespace === workload.namespace &&
            one.pods.some(({ pod }) => claimNames(pod).includes(claim) && differs(pod)),
        );
  return other && `${other.kind} \`${other.name}\``;
}

function lockedVolume({ paths, line }: Symptom, failure: Failure): Cause | undefined {
  const named = paths.flatMap((path) => mountAt(failure.view, path) ?? []);
  return firstCause(named.length > 0 ? named : mountsOf(failure.view), (at) => {
    const other = otherUser(at, failure);
    if (other === undefined)
      return /pid\b/.test(line) && !isProjection(at.volume) && (named.length > 0 || at.volume.persistentVolumeClaim)
        ? {
            details: `An earlier container left its PID file on ${volumeName(at.volume)}, and no other pod uses the volume. Remove the file before the server starts.`,
          }
        : undefined;
    const surge = blockedSurge(failure.workload, untranslated('the lock'));
    return {
      details: `Pod \`${other.metadata.name}\` uses the same ${volumeName(at.volume)}. ${surge?.reasoning.en ?? 'Run one replica, or give each its own volume, as a StatefulSet does.'}`,
      suggestion: surge?.suggestion,
    };
  });
}

/** The runtime cannot create a mount point inside a read-only volume. */
function nestedMount({ line }: Symptom, { view }: Failure): Cause | undefined {
  const mounts = mountsOf(view);
  return firstCause(mounts, (inner) => {
    const outer = mounts.find(
      (one) => one !== inner && (isProjection(one.volume) || one.mount.readOnly) && isWithin(inner.root, one.root),
    );
    return outer === undefined || !line.includes(inner.root)
      ? undefined
      : {
          details: `The mount at \`${inner.root}\` lies inside the read-only mount of ${volumeName(outer.volume)} at \`${outer.root}\`. Move one of them.`,
        };
  });
}

function mountPoint(path: string, { view }: Failure): Cause | undefined {
  // `sed -i` names its temporary file beside the one that it replaces.
  const directoryOf = (file: string): string => file.slice(0, file.lastIndexOf('/'));
  const at = mountsOf(view).find(
    ({ root, mount }) =>
      root === path || (mount.subPath && /\/sed\w+$/.test(path) && directoryOf(root) === directoryOf(path)),
  );
  return (
    at && {
      details: `\`${at.root}\` is the mount point of ${volumeName(at.volume)}, so it cannot be replaced or removed. Work on a copy, or in a subdirectory of a volume.`,
    }
  );
}

function leftOver(path: string, { view }: Failure): Cause | undefined {
  const at = mountAt(view, path);
  return at && !isProjection(at.volume)
    ? {
        details: `\`${path}\` is on ${volumeName(at.volume)}, which keeps the files of earlier runs. Make the command accept that they exist.`,
        mayBeIntended: true,
      }
    : undefined;
}

function differentMounts({ paths: [from, to] }: Symptom, { view }: Failure): Cause | undefined {
  if (from === undefined || to === undefined) return undefined;
  const [first, second] = [from, to].map((path) => {
    const at = mountAt(view, path);
    return at === undefined ? "the container's own file system" : `${volumeName(at.volume)} at \`${at.root}\``;
  });
  return first === second
    ? undefined
    : { details: `\`${from}\` is on ${first}, and \`${to}\` is on ${second}. A rename works only within one mount.` };
}

/** The root of a volume belongs to root, even with `fsGroup`. */
function foreignRoot(path: string, { view }: Failure): Cause | undefined {
  const at = mountAt(view, path);
  const user = effectiveUser(view);
  if (at === undefined || !user || isProjection(at.volume) || pathInVolume(at, path) !== (at.mount.subPath ?? ''))
    return undefined;
  return {
    details: `\`${path}\` is the root of ${volumeName(at.volume)}, which user ${user} does not own, even with \`fsGroup\`. Use a subdirectory, or change the owner in an init container.`,
  };
}

/** Joins the errors that only mounts cause with the pod's volumes, and with the other pods that use them. */
export const storageCause: Join = (symptom, failure) => {
  const { kind, line, paths } = symptom;
  if (kind === 'locked') return lockedVolume(symptom, failure);
  if (kind === 'exists') return firstCause(paths, (path) => leftOver(path, failure));
  if (kind === 'busy') return firstCause(paths, (path) => mountPoint(path, failure));
  const data = mountsOf(failure.view).find(({ volume }) => volume.persistentVolumeClaim ?? volume.hostPath);
  if (kind === 'incompatible' && data !== undefined)
    return {
      details: `The data on ${volumeName(data.volume)} is from another version or installation than image \`${failure.view.spec.image}\`. Go back to that version and migrate the data, or use an empty volume.`,
    };
  if (kind === 'cross-device') return differentMounts(symptom, failure);
  const root = mountsOf(failure.view).find((one) => one.root === '');
  if (root !== undefined && /\bmount/.test(line))
    return {
      details: `The \`mountPath\` of ${volumeName(root.volume)} is \`/\`, which would hide the whole image. Use a directory, or a file with \`subPath\`.`,
    };
  if (/error mounting|mountpoint|rootfs/.test(line)) return nestedMount(symptom, failure);
  const needsOwner = /ownership|(chmod|chown|chang\w+ permissions).*not permitted|not permitted, ch(mod|own)/i.test(
    line,
  );
  return needsOwner ? firstCause(paths, (path) => foreignRoot(path, failure)) : undefined;
};

/** Many databases refuse a directory that has foreign files, but do not name them. */
export function volumeRoot(symptoms: readonly Symptom[], { view }: Failure): Cause | undefined {
  const at = mountsOf(view).find(({ mount, volume }) => volume.persistentVolumeClaim && !mount.subPath);
  return at === undefined || !symptoms.some(({ line }) => /storage|data ?dir|corrupt|incompatible/i.test(line))
    ? undefined
    : {
        details: `\`${at.root}\` is the root of ${volumeName(at.volume)}, which can contain \`lost+found\` or earlier data.`,
      };
}
