import { annotationPrefix } from '../../../api/ingress-auth.ts';
import type { Ingress, IngressRule } from '../../../generated/types/networking-v1.ts';
import type { Closure } from '../closures.ts';
import { rejectIngress } from './annotations.ts';

const clientCaAnnotation = `${annotationPrefix}auth-tls-secret`;
const plainPath = /^[\w.~/-]{0,1024}$/;

/** Keeps the paths that the proxy accepts in any case. A host that no other Ingress names is closed as a whole. */
function withPlainPaths(rule: IngressRule, isShared: (host: string) => boolean): IngressRule {
  const { host = '', http } = rule;
  if (http === undefined) return rule;
  const paths =
    host === '' || isShared(host)
      ? http.paths
      : http.paths.map((path) => ({ ...path, path: '/', pathType: 'Prefix' as const }));
  return { ...rule, http: { paths: paths.filter(({ path = '' }) => plainPath.test(path)) } };
}

/** Returns a copy of an Ingress that responds with 503, without the parts that the closure leaves out. */
export function closedIngress(ingress: Ingress, { extent }: Closure, isShared: (host: string) => boolean): Ingress {
  const { rules = [], tls = [] } = ingress.spec;
  const annotations = { ...ingress.metadata.annotations };
  // The CA may be what the proxy rejects. An invalid reference keeps the host closed for the Ingresses that rely on it.
  if (clientCaAnnotation in annotations) annotations[clientCaAnnotation] = '/';
  const copy: Ingress = {
    ...ingress,
    metadata: { ...ingress.metadata, annotations },
    spec: {
      ...ingress.spec,
      rules: extent === 'backends' ? rules : rules.map((rule) => withPlainPaths(rule, isShared)),
      tls: extent === 'certificates' ? tls.map(({ hosts }) => ({ hosts })) : tls,
    },
  };
  rejectIngress(copy, 'a part that the proxy rejects');
  return copy;
}
