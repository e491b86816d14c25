import { CriError } from '../../../cri/client/cri-error.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { isFullDisk } from '../../model/state/disk-full.ts';
import type { StoredLayer } from '../oci/oci-layout.ts';

const rebuild = 'build or export the image again';

/** A layer cannot be unpacked because of its content, so another attempt would fail too. */
export class UnpackError extends Error {
  override readonly name = 'UnpackError';
  readonly layer: StoredLayer;
  readonly fix: string;
  constructor(layer: StoredLayer, problem: string, fix: string, options?: ErrorOptions) {
    super(problem, options);
    this.layer = layer;
    this.fix = fix;
  }

  static forOtherContent(layer: StoredLayer): UnpackError {
    return new UnpackError(layer, "its content does not match the digest in the image's configuration", rebuild);
  }

  /** Explains a failure of containerd. One that the layer has not caused is returned as it is. */
  static fromRuntime(layer: StoredLayer, cause: unknown): unknown {
    const isAboutLayer =
      cause instanceof CriError && ['failed', 'invalidArgument', 'unimplemented'].includes(cause.code);
    if (!isAboutLayer || isFullDisk(cause)) return cause;
    const details = cause.details.replace(/[^\s"]*\/(containerd-mount\d+|snapshots\/\d+\/fs)/g, '');
    const [, file, user, group] = /failed to Lchown "(.*)" for UID (\d+), GID (\d+)/.exec(details) ?? [];
    if (file === undefined) return new UnpackError(layer, details, rebuild, { cause });
    return new UnpackError(
      layer,
      `the file ${file} belongs to user ${user} and group ${group}, and nodes without root have only the IDs of your subordinate range`,
      'give the files an owner below 65536, for example with COPY --chown=0:0, or create the cluster as root',
      { cause },
    );
  }

  /** Returns the error for the user. */
  forImage(name: string): ClusterError {
    const layer = this.layer.descriptor.digest.slice(0, 'sha256:'.length + 12);
    const message = `cannot unpack layer ${layer} of ${name}: ${this.message}`;
    return new ClusterError('bad-file', message, this.fix, { cause: this });
  }
}
