import type { CriClient } from '../../cri/client/cri-client.ts';

/**
 * The container runtime of the node. Components declare which of these calls they use. Implemented by `CriClient` and
 * `testing/memory-runtime.ts`.
 *
 * All calls reject with CriError only. Stopping or removing something that no longer exists succeeds. A stopped
 * container is listed as exited until it is removed; ids are never reused. Events are reported by `EventClient`.
 */
export type ContainerRuntime = { readonly [Call in Exclude<keyof CriClient, 'followContainers'>]: CriClient[Call] };
