import { attempt } from '../../../base/errors.ts';
import type { NodeRoot } from '../node-root.ts';

/** The services that Coxswain itself runs on nodes. */
export const builtInServices = ['containerd', 'docker', 'cri-docker', 'kubelet', 'keepalived', 'single-node'] as const;

export function withoutSuffix(unitName: string): string {
  return unitName.replace(/\.service$/, '');
}

/** Returns the names of the services that have a file in a directory. */
export function servicesIn(root: NodeRoot, directory: string): readonly string[] {
  const files = root.list(directory).filter((file) => /^[^.].*\.service$/.test(file));
  return files.map(withoutSuffix);
}

/** Selects services with a shell pattern, which may include ".service". */
export function matchingNames(names: readonly string[], pattern: string): readonly string[] {
  const source = pattern
    .replace(/[.+$(){}|\\]/g, '\\$&')
    .replaceAll('[!', '[^')
    .replaceAll('?', '.')
    .replace(/\*+/g, '.*');
  const expression = attempt(() => new RegExp(`^${source}$`));
  if (expression === undefined) return [];
  return names.filter((name) => expression.test(name) || expression.test(`${name}.service`));
}

/** Learners often look for a service with the name of a static pod. */
export function staticPodManifest(root: NodeRoot, name: string): string | undefined {
  const manifest = `/etc/kubernetes/manifests/${name}.yaml`;
  return root.exists(manifest) ? manifest : undefined;
}
