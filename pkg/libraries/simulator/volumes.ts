import { errorMessage } from '../../base/errors.ts';
import type { Pod, Volume as VolumeSpec, VolumeProjection } from '../../generated/types/core-v1.ts';
import type { CertificateSources } from '../../kubelet/certificates/certificate-sources.ts';
import { type ClusterObjects, objectFreshMs } from '../../kubelet/cluster/cluster-objects.ts';
import { KubeletError } from '../../kubelet/contracts/kubelet-error.ts';
import { podNamespace } from '../../kubelet/contracts/labels.ts';
import type { NodeFacts } from '../../kubelet/pod/downward.ts';
import { downwardFiles, keyFiles, modeDefault } from '../../kubelet/volumes/payload.ts';
import type { Volume } from './files.ts';

export interface VolumeSources {
  readonly objects: Pick<ClusterObjects, 'configMap' | 'secret' | 'claim'>;
  readonly certificates?: Pick<CertificateSources, 'files'> | undefined;
  readonly facts: NodeFacts;
  /** The contents of PersistentVolumes and hostPath volumes, which outlive pods. */
  readonly persistent: Map<string, Volume>;
}

/** Reports whether a volume projects API objects. Such volumes are refreshed while the pod runs. */
const isLive = ({ configMap, secret, projected, downwardAPI }: VolumeSpec): boolean =>
  configMap !== undefined || secret !== undefined || projected !== undefined || downwardAPI !== undefined;

/**
 * Creates or refreshes the pod's volumes in `filled`. Rejects with the FailedMount message if a source object is
 * missing.
 */
export async function fillVolumes(pod: Pod, filled: Map<string, Volume>, sources: VolumeSources): Promise<void> {
  for (const volume of pod.spec.volumes ?? []) {
    const known = filled.get(volume.name);
    if (known !== undefined && !isLive(volume)) continue;
    try {
      if (isLive(volume)) {
        const files = await liveFiles(pod, volume, sources, known === undefined && pod.status?.phase === 'Running');
        const target = known ?? new Map<string, string>();
        target.clear();
        for (const [name, text] of files) target.set(name, text);
        filled.set(volume.name, target);
      } else filled.set(volume.name, await keptVolume(pod, volume, sources));
    } catch (err) {
      if (known === undefined)
        throw new Error(`MountVolume.SetUp failed for volume "${volume.name}" : ${errorMessage(err)}`, { cause: err });
    }
  }
}

async function keptVolume(
  pod: Pod,
  volume: VolumeSpec,
  { objects, persistent, facts }: VolumeSources,
): Promise<Volume> {
  const claimName = volume.persistentVolumeClaim?.claimName;
  let key: string | undefined;
  if (claimName !== undefined) {
    const claim = await objects.claim(podNamespace(pod), claimName);
    if (claim === undefined) throw new KubeletError('volume', `persistentvolumeclaim "${claimName}" not found`);
    key = `volume/${claim.spec.volumeName ?? claimName}`;
  } else if (volume.hostPath !== undefined) key = `${facts.nodeName}/${volume.hostPath.path}`;
  const found = key === undefined ? undefined : persistent.get(key);
  const made = found ?? new Map<string, string>();
  if (key !== undefined) persistent.set(key, made);
  return made;
}

/** Snapshots hold no keys, so a pod that `isRestored` keeps running without its certificates until they are issued. */
async function liveFiles(
  pod: Pod,
  volume: VolumeSpec,
  sources: VolumeSources,
  isRestored: boolean,
): Promise<ReadonlyMap<string, string>> {
  // Simulated containers cannot reach the API server, so do not wait for the sources of the service account volume.
  const isOfApi = volume.name.startsWith('kube-api-access-');
  const { secret, configMap, downwardAPI } = volume;
  const parts: readonly VolumeProjection[] =
    volume.projected?.sources ??
    (configMap !== undefined
      ? [{ configMap }]
      : secret !== undefined
        ? [{ secret: { ...secret, name: secret.secretName } }]
        : [{ downwardAPI }]);
  const files = new Map<string, string>();
  for (const [index, part] of parts.entries()) {
    const certificates = await sources.certificates
      ?.files(pod, { volume: volume.name, index }, part)
      .catch((err: unknown) => {
        if (isRestored) return [];
        throw err;
      });
    for (const [name, text] of certificates ?? (await filesOf(pod, part, sources, isOfApi))) files.set(name, text);
  }
  return files;
}

async function filesOf(
  pod: Pod,
  { configMap, secret, downwardAPI }: VolumeProjection,
  { objects, facts }: VolumeSources,
  isOptional: boolean,
): Promise<readonly (readonly [string, string])[]> {
  const namespace = podNamespace(pod);
  if (downwardAPI !== undefined) return texts(downwardFiles(pod, downwardAPI.items, modeDefault, facts));
  const source = configMap ?? secret;
  if (source === undefined) return [];
  const { name = '', items } = source;
  const optional = source.optional === true || isOptional;
  const kind = configMap === undefined ? 'secret' : 'configmap';
  const found =
    kind === 'secret'
      ? await objects.secret(namespace, name, objectFreshMs)
      : await objects.configMap(namespace, name, objectFreshMs);
  if (found !== undefined) return texts(keyFiles(kind, found, items, { mode: modeDefault, optional }));
  if (optional) return [];
  throw new KubeletError('volume', `${kind} "${name}" not found`);
}

const texts = (payload: ReturnType<typeof keyFiles>): readonly (readonly [string, string])[] =>
  [...payload].map(([name, { content }]) => [name, content.toString('utf8')] as const);
