import type {
  NodeServiceCapability_RPC_Type as Capability,
  NodeExpandVolumeRequest,
  NodePublishVolumeRequest,
  NodeStageVolumeRequest,
} from '../../../generated/grpc/csi.ts';
import type { Pod, SecretReference } from '../../../generated/types/core-v1.ts';
import type { CSIDriver } from '../../../generated/types/storage-v1.ts';
import type { ClusterObjects } from '../../cluster/cluster-objects.ts';
import { KubeletError } from '../../contracts/kubelet-error.ts';
import { secretContents } from '../payload.ts';
import { type CsiSource, podContext, volumeCapability } from './csi-source.ts';
import type { Publication } from './volume-states.ts';

const tokensKey = 'csi.storage.k8s.io/serviceAccount.tokens';
const tokenSecondsDefault = 3600;

type Strings = Readonly<Record<string, string>>;

/** The inputs of the driver calls for one volume of one pod. */
export interface CsiCallInputs {
  readonly pod: Pod;
  readonly source: CsiSource;
  readonly publication: Publication;
  readonly driverObject: CSIDriver | undefined;
  readonly capabilities: ReadonlySet<Capability>;
}

export function needsStaging({ source, capabilities }: CsiCallInputs): boolean {
  return !source.isInline && capabilities.has('STAGE_UNSTAGE_VOLUME');
}

function volumeFields(inputs: CsiCallInputs): Pick<NodeStageVolumeRequest, 'volume_id' | 'staging_target_path'> {
  const { handle, stagingPath } = inputs.publication.volume;
  return { volume_id: handle, ...(needsStaging(inputs) && { staging_target_path: stagingPath }) };
}

export async function stageRequest(
  objects: ClusterObjects,
  inputs: CsiCallInputs,
  publishContext: Strings,
): Promise<NodeStageVolumeRequest> {
  const { pod, source, capabilities } = inputs;
  return {
    ...volumeFields(inputs),
    publish_context: publishContext,
    volume_capability: volumeCapability(source, capabilities, pod.spec.securityContext?.fsGroup),
    secrets: await readSecret(objects, source.stageSecret),
    volume_context: source.attributes,
  };
}

export async function publishRequest(
  objects: ClusterObjects,
  inputs: CsiCallInputs,
  publishContext: Strings,
): Promise<NodePublishVolumeRequest> {
  const { pod, source, capabilities, driverObject, publication } = inputs;
  const tokens = await requestTokens(objects, inputs);
  const areSecret = driverObject?.spec.serviceAccountTokenInSecrets === true;
  return {
    ...volumeFields(inputs),
    publish_context: publishContext,
    volume_capability: volumeCapability(source, capabilities, pod.spec.securityContext?.fsGroup),
    target_path: publication.paths.target,
    readonly: source.readOnly,
    secrets: { ...(await readSecret(objects, source.publishSecret)), ...(areSecret ? tokens : {}) },
    volume_context: {
      ...source.attributes,
      ...(driverObject?.spec.podInfoOnMount === true ? podContext(pod, source) : {}),
      ...(areSecret ? {} : tokens),
    },
  };
}

export async function expandRequest(
  objects: ClusterObjects,
  inputs: CsiCallInputs,
  bytes: number,
): Promise<NodeExpandVolumeRequest> {
  const { source, capabilities, publication } = inputs;
  return {
    ...volumeFields(inputs),
    volume_path: publication.paths.target,
    capacity_range: { required_bytes: bytes },
    volume_capability: volumeCapability(source, capabilities, undefined),
    secrets: await readSecret(objects, source.expandSecret),
  };
}

/** Returns the service account tokens that the driver requests. */
async function requestTokens(objects: ClusterObjects, { pod, driverObject }: CsiCallInputs): Promise<Strings> {
  const requests = driverObject?.spec.tokenRequests ?? [];
  if (requests.length === 0) return {};
  const rows = await Promise.all(
    requests.map(async ({ audience = '', expirationSeconds = tokenSecondsDefault }) => {
      const { text, expiresMs } = await objects.tokenUntil(pod, audience, expirationSeconds);
      const expirationTimestamp = new Date(expiresMs).toISOString().replace(/\.\d+Z$/, 'Z');
      return [audience, { token: text, expirationTimestamp }] as const;
    }),
  );
  return { [tokensKey]: JSON.stringify(Object.fromEntries(rows)) };
}

async function readSecret(objects: ClusterObjects, reference: SecretReference | undefined): Promise<Strings> {
  if (reference === undefined) return {};
  const { namespace = '', name = '' } = reference;
  const secret = await objects.secret(namespace, name);
  if (secret === undefined) throw new KubeletError('volume', `failed to get Secret ${namespace}/${name}: not found`);
  return Object.fromEntries([...secretContents(secret)].map(([key, content]) => [key, content.toString('utf8')]));
}
