import { isDirectoryVolume } from '../../api/claim-directories.ts';
import type { DirectoryLocation } from '../../api/directory-copies.ts';
import { quantityToInteger } from '../../api/quantity.ts';
import type { Informer } from '../../client/informer.ts';
import { keyOf } from '../../client/resource.ts';
import { persistentVolumeClaims } from '../../client/resources.ts';
import type {
  PersistentVolume,
  PersistentVolumeClaim,
  TypedLocalObjectReference,
} from '../../generated/types/core-v1.ts';
import type { ControllerContext } from '../contracts.ts';
import { volumeHostname } from '../../api/directory-volume.ts';

/** Protects a PVC while it is being cloned. The CSI external-provisioner uses the same finalizer. */
export const cloneFinalizer = 'provisioner.storage.kubernetes.io/cloning-protection';

/** The data source of a PVC is temporarily or permanently unusable. */
export class SourceError extends Error {
  override readonly name = 'SourceError';
  readonly code = 'DATA_SOURCE';
}

/** Returns the claim's data source: a snapshot or another claim in its namespace. */
export function dataSourceOf({ spec }: PersistentVolumeClaim): TypedLocalObjectReference | undefined {
  return spec.dataSourceRef ?? spec.dataSource;
}

/** Returns the key of the claim that this one is cloned from. */
export function cloneOf(claim: PersistentVolumeClaim): string | undefined {
  const source = dataSourceOf(claim);
  return source?.kind === 'PersistentVolumeClaim' && (source.apiGroup ?? '') === ''
    ? `${claim.metadata.namespace ?? ''}/${source.name}`
    : undefined;
}

/** A kind of data source other than claims. */
export interface DirectorySource {
  readonly group: string;
  readonly kind: string;
  /** Returns the source directory for a claim in the object's namespace. Rejects like `DirectorySources.find`. */
  find(
    claim: PersistentVolumeClaim,
    name: string,
    context: ControllerContext,
    signal: AbortSignal,
  ): Promise<DirectoryLocation>;
}

export const sizeOf = ({ spec }: PersistentVolumeClaim): bigint =>
  quantityToInteger(spec.resources?.requests?.['storage'] ?? '0');

/** Finds the directory of a claim's data source, and protects a source claim while it is cloned. */
export class DirectorySources {
  readonly #context: ControllerContext;
  readonly #claims: Informer<PersistentVolumeClaim>;
  readonly #volumes: Informer<PersistentVolume>;
  readonly #others: readonly DirectorySource[];
  constructor(
    context: ControllerContext,
    claims: Informer<PersistentVolumeClaim>,
    volumes: Informer<PersistentVolume>,
    others: readonly DirectorySource[],
  ) {
    this.#context = context;
    this.#claims = claims;
    this.#volumes = volumes;
    this.#others = others;
  }

  /** Rejects with a SourceError that has upstream's message. */
  async find(claim: PersistentVolumeClaim, signal: AbortSignal): Promise<DirectoryLocation> {
    const { kind = '', name = '', apiGroup = '' } = dataSourceOf(claim) ?? {};
    if ((claim.spec.dataSourceRef?.namespace ?? '') !== '')
      throw new SourceError(`data source ${kind} "${name}" of another namespace is not supported`);
    const cloned = cloneOf(claim);
    const other = this.#others.find((source) => source.kind === kind && source.group === apiGroup);
    if (cloned === undefined && other === undefined)
      throw new SourceError(`data source ${kind} "${name}" is not supported`);
    try {
      return other === undefined ? this.#clone(claim, name) : await other.find(claim, name, this.#context, signal);
    } catch (cause) {
      throw new SourceError(`error getting handle for DataSource Type ${kind} by Name ${name}`, { cause });
    }
  }

  #clone(claim: PersistentVolumeClaim, name: string): DirectoryLocation {
    const source = this.#claims.get(`${claim.metadata.namespace ?? ''}/${name}`);
    if (source === undefined)
      throw new SourceError(
        `error getting PVC ${name} (namespace "${claim.metadata.namespace ?? ''}") from api server: persistentvolumeclaim "${name}" not found`,
      );
    if (source.status.phase !== 'Bound')
      throw new SourceError(`the PVC DataSource ${name} must have a status of Bound. Got ${source.status.phase ?? ''}`);
    if (source.metadata.deletionTimestamp !== undefined)
      throw new SourceError(`the PVC DataSource ${name} is currently being deleted`);
    const [wanted, least] = [sizeOf(claim), sizeOf(source)];
    if (wanted < least)
      throw new SourceError(
        `error, new PVC request must be greater than or equal in size to the specified PVC data source, requested ${wanted} but source is ${least}`,
      );
    const volume = this.#volumes.get(source.spec.volumeName ?? '');
    if (volume === undefined || !isDirectoryVolume(volume) || volume.spec.claimRef?.uid !== source.metadata.uid)
      throw new SourceError('claim in dataSource not bound or invalid');
    return { hostname: volumeHostname(volume) ?? '', directory: volume.metadata.name };
  }

  /** Protects the source PVC of this clone until `release` is called. */
  async protect(claim: PersistentVolumeClaim, signal: AbortSignal): Promise<void> {
    const source = this.#claims.get(cloneOf(claim) ?? '');
    if (source === undefined || source.metadata.finalizers?.includes(cloneFinalizer) === true) return;
    await this.#setFinalizers(source, [...(source.metadata.finalizers ?? []), cloneFinalizer], signal);
  }

  /** Releases a source claim when no clone waits for its data. Claims of other provisioners are left alone. */
  async release(source: PersistentVolumeClaim, signal: AbortSignal): Promise<void> {
    const finalizers = source.metadata.finalizers ?? [];
    const volume = this.#volumes.get(source.spec.volumeName ?? '');
    if (!finalizers.includes(cloneFinalizer) || volume === undefined || !isDirectoryVolume(volume)) return;
    const isAwaited = this.#claims
      .list(source.metadata.namespace)
      .some((claim) => claim.status.phase === 'Pending' && cloneOf(claim) === keyOf(source));
    if (isAwaited) return;
    await this.#setFinalizers(
      source,
      finalizers.filter((finalizer) => finalizer !== cloneFinalizer),
      signal,
    );
  }

  async #setFinalizers(
    claim: PersistentVolumeClaim,
    finalizers: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    const metadata = { ...claim.metadata, finalizers };
    await this.#context.client.update(persistentVolumeClaims, { ...claim, metadata }, { signal });
  }
}
