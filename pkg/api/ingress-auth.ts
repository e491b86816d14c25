/** The `auth-*` annotations of ingress-nginx that Coxswain's ingress controller accepts. */
export const annotationPrefix = 'nginx.ingress.kubernetes.io/';

/** By the annotation that selects a method, the others that configure it. */
const methods = {
  'auth-type': ['auth-secret', 'auth-secret-type', 'auth-realm'],
  'auth-url': [
    'auth-method',
    'auth-signin',
    'auth-signin-redirect-param',
    'auth-response-headers',
    'auth-request-redirect',
    'auth-always-set-cookie',
    'auth-snippet',
  ],
  'auth-tls-secret': [
    'auth-tls-verify-client',
    'auth-tls-verify-depth',
    'auth-tls-error-page',
    'auth-tls-match-cn',
    'auth-tls-pass-certificate-to-upstream',
  ],
} as const;

/** They tune nginx's connections to the authentication service, and its cache. They need no `auth-url`. */
const tuning = /^auth-(?:keepalive(?:-requests|-timeout|-share-vars)?|cache-key|cache-duration)$/;

/** Returns the values of the `auth-*` annotations, by their names without the prefix. */
export const authAnnotationsOf = (annotations: Readonly<Record<string, string>>): ReadonlyMap<string, string> =>
  new Map(
    Object.entries(annotations)
      .filter(([name]) => name.startsWith(`${annotationPrefix}auth-`))
      .map(([name, value]) => [name.slice(annotationPrefix.length), value.trim()]),
  );

/** Returns the first annotation that the controller rejects whatever its value, and the reason. */
export function rejectedAuthAnnotation(values: ReadonlyMap<string, string>): readonly [string, string] | undefined {
  for (const name of values.keys()) {
    const owner = Object.entries(methods).find(([own, others]) => [own, ...others].includes(name))?.[0];
    if (owner === undefined && !tuning.test(name)) return [name, 'it is not supported'];
    if (owner !== undefined && !values.get(owner)) return [name, name === owner ? 'it is empty' : `it needs ${owner}`];
  }
  return undefined;
}
