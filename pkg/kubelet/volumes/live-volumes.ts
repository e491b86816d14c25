import { chmod, chown, mkdir } from 'node:fs/promises';
import type { Clock } from '../../base/clock.ts';
import { type Random, randomInt } from '../../base/random.ts';
import type { KeyToPath, Pod, Volume, VolumeProjection } from '../../generated/types/core-v1.ts';
import type { CertificateSources } from '../certificates/certificate-sources.ts';
import type { ClusterObjects } from '../cluster/cluster-objects.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import { podNamespace } from '../contracts/labels.ts';
import type { NodeFacts } from '../pod/downward.ts';
import { holdsInMemory, type Payload, type ProjectedFile, writeAtomically } from './atomic-writer.ts';
import { memoryVolumeBytes } from './empty-dir.ts';
import type { Mounter } from './mounts.ts';
import { makeMountPoints } from './nested-mounts.ts';
import { tokenOwner } from './ownership.ts';
import { downwardFiles, keyFiles, mergePayloads, modeDefault } from './payload.ts';
import { cleanPath } from './clean-path.ts';

const tokenSecondsDefault = 3600;

export interface LiveVolumesDeps {
  readonly objects: ClusterObjects;
  readonly mounter: Mounter;
  readonly certificates: Pick<CertificateSources, 'files'>;
  readonly clock: Clock;
  readonly random: Random;
}

interface LiveVolume {
  readonly pod: Pod;
  readonly volume: Volume;
  readonly facts: NodeFacts;
  /** The maximum age of cached objects. */
  readonly ageMs: number;
}

interface KeySource {
  readonly name?: string | undefined;
  readonly items?: readonly KeyToPath[] | undefined;
  readonly optional?: boolean | undefined;
}

/** Returns the plugin's directory name for a volume whose files come from API objects, and undefined for others. */
export function livePlugin({ configMap, secret, downwardAPI, projected }: Volume): string | undefined {
  if (configMap !== undefined) return 'configmap';
  if (secret !== undefined) return 'secret';
  if (downwardAPI !== undefined) return 'downward-api';
  return projected === undefined ? undefined : 'projected';
}

/** Writes ConfigMap, Secret, downward API and projected volumes. */
export class LiveVolumes {
  readonly #deps: LiveVolumesDeps;
  constructor(deps: LiveVolumesDeps) {
    this.#deps = deps;
  }

  /** Creates or updates the volume. It is left as it is if an object cannot be read. */
  async write(directory: string, live: LiveVolume): Promise<void> {
    const { mounter, clock, random } = this.#deps;
    const { pod, volume, facts } = live;
    const group = pod.spec.securityContext?.fsGroup;
    const payload = withDefaultUser(await this.#payload(live), volume);
    const files = group === undefined ? payload : readableByGroup(payload);
    const isInMemory = volume.configMap === undefined;
    if (isInMemory && holdsInMemory(directory, files)) return makeMountPoints(pod, volume.name, directory);
    await mkdir(directory, { recursive: true });
    if (isInMemory && !(await mounter.hasOwnFileSystem(directory)))
      await mounter.tmpfs(directory, memoryVolumeBytes(pod, {}, facts));
    if (group !== undefined) await chown(directory, -1, group);
    await chmod(directory, (isInMemory ? 0o1777 : 0o777) | (group === undefined ? 0 : 0o2000));
    await makeMountPoints(pod, volume.name, directory);
    const suffix = String(randomInt(random, 0, 2 ** 32));
    await writeAtomically(directory, files, { nowMs: clock.nowMs(), suffix, group, isInMemory });
  }

  async #payload(live: LiveVolume): Promise<Payload> {
    const { configMap, secret, downwardAPI, projected } = live.volume;
    const mode = (configMap ?? secret ?? downwardAPI ?? projected)?.defaultMode ?? modeDefault;
    if (configMap !== undefined) return this.#objectFiles(live, 'configMap', configMap, mode);
    if (secret !== undefined) return this.#objectFiles(live, 'secret', { ...secret, name: secret.secretName }, mode);
    if (downwardAPI !== undefined) return downwardFiles(live.pod, downwardAPI.items, mode, live.facts);
    const sources = projected?.sources ?? [];
    return mergePayloads(sources.map(async (source, index) => this.#projection(live, source, index, mode)));
  }

  async #objectFiles(
    { pod, ageMs }: LiveVolume,
    kind: 'configMap' | 'secret',
    { name = '', items, optional = false }: KeySource,
    mode: number,
  ): Promise<Payload> {
    const word = kind === 'secret' ? 'secret' : 'configmap';
    const found = await this.#deps.objects[kind](podNamespace(pod), name, ageMs);
    if (found !== undefined) return keyFiles(word, found, items, { mode, optional });
    if (optional) return new Map();
    throw new KubeletError('volume', `${word} "${name}" not found`);
  }

  async #projection(live: LiveVolume, source: VolumeProjection, index: number, mode: number): Promise<Payload> {
    const { pod, volume, facts } = live;
    if (source.configMap !== undefined) return this.#objectFiles(live, 'configMap', source.configMap, mode);
    if (source.secret !== undefined) return this.#objectFiles(live, 'secret', source.secret, mode);
    if (source.downwardAPI !== undefined) return downwardFiles(pod, source.downwardAPI.items, mode, facts);
    const { serviceAccountToken, clusterTrustBundle, podCertificate } = source;
    const user = (serviceAccountToken ?? clusterTrustBundle ?? podCertificate)?.user ?? volume.projected?.defaultUser;
    const owner = { ...tokenOwner(pod, mode), ...(user !== undefined && { user }) };
    const credentials = (files: readonly (readonly [name: string, text: string])[]): Payload =>
      new Map(files.map(([name, text]) => [cleanPath(name), { content: Buffer.from(text), ...owner }]));
    if (source.serviceAccountToken !== undefined) {
      const { audience, expirationSeconds = tokenSecondsDefault, path } = source.serviceAccountToken;
      return credentials([[path, await this.#deps.objects.token(pod, audience, expirationSeconds)]]);
    }
    const [kind] = Object.keys(source);
    // The API accepts an empty source. Templates produce one when a condition is false.
    if (kind === undefined) return new Map();
    const files = await this.#deps.certificates.files(pod, { volume: volume.name, index }, source);
    if (files !== undefined) return credentials(files);
    throw new KubeletError('unsupported', `projected sources of kind ${kind} are not supported by this kubelet`);
  }
}

function withDefaultUser(payload: Payload, { configMap, secret, downwardAPI, projected }: Volume): Payload {
  const user = (configMap ?? secret ?? downwardAPI ?? projected)?.defaultUser;
  if (user === undefined) return payload;
  return new Map([...payload].map(([name, file]) => [name, { ...file, user: file.user ?? user }]));
}

function readableByGroup(payload: Payload): Payload {
  return new Map(
    [...payload].map(([name, file]): [string, ProjectedFile] => [name, { ...file, mode: file.mode | 0o440 }]),
  );
}
