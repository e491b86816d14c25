import { attempt } from '../../base/errors.ts';
import type { ContainerMetadata, ImageSpec, NamespaceOption, PodSandboxMetadata } from '../../generated/grpc/cri.ts';

/**
 * Container metadata that Docker does not keep, stored as JSON in a label. Nothing else is stored, so a restart loses
 * nothing.
 */
interface CommonRecord {
  /** Nanoseconds since 1970, as decimal text. Docker's own lists have seconds only. */
  readonly createdNs: string;
  /** The caller's labels. Docker's label list also includes those of the image. */
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}
export interface SandboxRecord extends CommonRecord {
  readonly kind: 'sandbox';
  readonly metadata: PodSandboxMetadata;
  readonly namespaces: NamespaceOption;
  readonly runtimeHandler: string;
  readonly logDirectory: string;
  readonly cgroupParent: string;
}
export interface ContainerRecord extends CommonRecord {
  readonly kind: 'container';
  readonly metadata: ContainerMetadata;
  readonly sandboxId: string;
  readonly image: ImageSpec;
  /** Absolute, or '' if nothing is logged. */
  readonly logPath: string;
  readonly tty: boolean;
}
export type RuntimeRecord = SandboxRecord | ContainerRecord;

export const recordLabel = 'io.coxswain.cri';

/**
 * Returns the Docker labels. They include the caller's labels, so that `docker ps --filter` finds a pod's containers.
 */
export function dockerLabels(record: RuntimeRecord): Record<string, string> {
  return { ...record.labels, [recordLabel]: JSON.stringify(record) };
}

/** Returns undefined for a container that is not one of this runtime's. */
export function readRecord(labels: Readonly<Record<string, string>> | undefined): RuntimeRecord | undefined {
  const text = labels?.[recordLabel];
  if (text === undefined) return undefined;
  return attempt(() => JSON.parse(text) as RuntimeRecord);
}

/** The name in `docker ps`, which also keeps one attempt from being created twice. */
export function dockerName(pod: PodSandboxMetadata, container?: ContainerMetadata): string {
  const { name = '', namespace = '', uid = '' } = pod;
  const count = container === undefined ? (pod.attempt ?? 0) : (container.attempt ?? 0);
  return ['k8s', container?.name ?? 'POD', name, namespace, uid, String(count)]
    .map((part) => part.replace(/[^a-zA-Z0-9_.-]/g, '-'))
    .join('_');
}
