import type { Container, Pod } from '../../../pkg/generated/types/core-v1.ts';

/** The way in which a pod's container fails. */
export type Failure =
  | { readonly kind: 'no image'; readonly message: string }
  | { readonly kind: 'not ready'; readonly message: string }
  | { readonly kind: 'exits'; readonly exitCode: number; readonly reason: string };

const notFound = (image: string): string =>
  `failed to pull and unpack image "docker.io/library/${image}": failed to resolve reference "docker.io/library/${image}": docker.io/library/${image}: not found`;

/**
 * Derives the failure of a pod from its spec, so that fixing the manifest fixes the pod. Returns undefined if it runs.
 */
export function failureOf({ spec }: Pod): Failure | undefined {
  const [container] = spec.containers;
  if (container === undefined) return undefined;
  const { image = '', command = [], resources } = container;
  if (/:[\d.]*O/.test(image)) return { kind: 'no image', message: notFound(image) };
  if (command.at(-1)?.includes('exit 1') === true) return { kind: 'exits', exitCode: 1, reason: 'Error' };
  if (resources?.limits?.['memory'] === '16Mi') return { kind: 'exits', exitCode: 137, reason: 'OOMKilled' };
  return probeFailure(container);
}

/** A readiness probe fails if the container does not declare its port. */
function probeFailure({ readinessProbe, ports = [] }: Container): Failure | undefined {
  const port = readinessProbe?.httpGet?.port;
  if (port === undefined || ports.some(({ containerPort }) => containerPort === port)) return undefined;
  const address = `198.19.0.9:${port}`;
  const message = `Readiness probe failed: Get "http://${address}/": dial tcp ${address}: connect: connection refused`;
  return { kind: 'not ready', message };
}
