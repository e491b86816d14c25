import type { Clock } from '../../base/clock.ts';
import { UntilRollback } from '../../base/rollbacks.ts';
import type { ObjectReference, PersistentVolumeClaim, Pod } from '../../generated/types/core-v1.ts';
import {
  configMirrorAnnotation,
  configHashAnnotation,
  containerFieldPath,
  podName,
  podNamespace,
  podUid,
} from './labels.ts';

const waitEventMs = 10_000;
const lastSentMax = 2000;
/** Event messages are truncated at the same length. */
const keyMessageLengthMax = 1024;

/** Receives events, usually the API's event recorder. */
export interface EventSink {
  record(
    regarding: ObjectReference,
    event: {
      readonly type: 'Normal' | 'Warning';
      readonly reason: string;
      readonly message: string;
      readonly annotations?: Readonly<Record<string, string>>;
    },
  ): void;
}

/** Records events about pods and containers with upstream's reasons and messages. */
export class PodEvents {
  #sink: EventSink | undefined;
  /** The Node's UID, once it is known. Until then, and before 1.37, events have the node's name in its place. */
  nodeUid: string | undefined;
  readonly #clock: Clock;
  readonly #lastSent = new UntilRollback(() => new Map<string, number>());
  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Events before this call are dropped, since there is no API connection. */
  connect(sink: EventSink): void {
    this.#sink = sink;
  }

  pod(
    pod: Pod,
    type: 'Normal' | 'Warning',
    reason: string,
    message: string,
    annotations?: Readonly<Record<string, string>>,
  ): void {
    this.#sink?.record(podReference(pod), {
      type,
      reason,
      message,
      ...(annotations === undefined ? {} : { annotations }),
    });
  }
  /** An empty container name refers to the whole pod. */
  container(pod: Pod, container: string, type: 'Normal' | 'Warning', reason: string, message: string): void {
    this.#sink?.record(
      { ...podReference(pod), ...(container === '' ? {} : { fieldPath: containerFieldPath(pod, container) }) },
      { type, reason, message },
    );
  }
  /**
   * Like `container`, but repeats the same event only every ten seconds, because waiting pods are synced more often.
   */
  containerWaits(pod: Pod, container: string, type: 'Normal' | 'Warning', reason: string, message: string): void {
    const key = `${podUid(pod)}/${container}/${reason}/${message.slice(0, keyMessageLengthMax)}`;
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - (this.#lastSent.value.get(key) ?? -Infinity) < waitEventMs) return;
    if (this.#lastSent.value.size >= lastSentMax) this.#lastSent.value.clear();
    this.#lastSent.value.set(key, nowMs);
    this.container(pod, container, type, reason, message);
  }
  claim({ metadata }: PersistentVolumeClaim, type: 'Normal' | 'Warning', reason: string, message: string): void {
    const { namespace, name, uid } = metadata;
    const reference = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name, uid };
    this.#sink?.record(reference, { type, reason, message });
  }
  node(name: string, type: 'Normal' | 'Warning', reason: string, message: string): void {
    this.#sink?.record({ apiVersion: 'v1', kind: 'Node', name, uid: this.nodeUid ?? name }, { type, reason, message });
  }
}

/** Events of a static pod refer to its mirror pod, whose uid in events is the manifest's hash. */
export function podReference(pod: Pod): ObjectReference {
  const uid =
    pod.metadata.annotations?.[configMirrorAnnotation] ??
    pod.metadata.annotations?.[configHashAnnotation] ??
    podUid(pod);
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    name: podName(pod),
    namespace: podNamespace(pod),
    uid,
    ...(pod.metadata.resourceVersion === undefined ? {} : { resourceVersion: pod.metadata.resourceVersion }),
  };
}
