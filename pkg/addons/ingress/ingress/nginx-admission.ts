/** What the admission webhook of ingress-nginx rejects by default. Many clusters allow it, so it is served here. */
import type { Ingress } from '../../../generated/types/networking-v1.ts';
import { readAnnotations } from './annotations.ts';

const plainPath = /^[\w.~/-]*$/;

export function admissionProblems(ingress: Ingress): readonly { ingress: Ingress; reason: string; message: string }[] {
  const { isNginx, values } = readAnnotations(ingress);
  if (!isNginx) return [];
  const snippets = [...values.keys()].filter((name) => name.endsWith('-snippet'));
  const patterns = (ingress.spec.rules ?? [])
    .flatMap(({ http }) => http?.paths ?? [])
    .filter(({ path = '', pathType }) => pathType !== 'ImplementationSpecific' && !plainPath.test(path));
  return [
    ...snippets.map((name) => `the annotation ${name}; it needs allow-snippet-annotations`),
    ...patterns.map(({ path }) => `the path ${path}; it needs pathType ImplementationSpecific`),
  ].map((part) => ({ ingress, reason: 'RejectedByNginx', message: `by default, ingress-nginx rejects ${part}` }));
}
