import type { ServiceDescription } from './cri-channel.ts';

/** The metadata that selects the namespace of the runtime's images and snapshots. */
export const containerdNamespace = { 'containerd-namespace': 'k8s.io' };

/** Describes a part of containerd's own API by the messages and services of `containerd.services.NAME.v1`. */
export function containerdApi(name: string, types: object): ServiceDescription {
  const scopes = ['containerd', 'services', name, 'v1'];
  const descriptor = scopes.reduceRight<object>((inner, scope) => ({ nested: { [scope]: inner } }), { nested: types });
  return { descriptor, package: scopes.join('.') };
}
