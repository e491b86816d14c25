/** The annotations about the connection to a backend, and the choice of its endpoint. */
import type { Backend, BackendProtocol, Retries, StickyCookie } from '../model.ts';
import { InvalidAnnotation, validTemplate, type AnnotationValues } from './annotation-values.ts';
import { parseValueTemplate } from './templates.ts';

const protocols: Readonly<Record<string, BackendProtocol>> = { HTTP: 'http', HTTPS: 'https', GRPC: 'h2c', GRPCS: 'h2' };
const nginxReadTimeoutMs = 60_000;
const nginxConnectTimeoutMs = 5000;
const nginxTries = 3;
const retriedFailures = ['error', 'timeout', 'invalid_header'] as const;

function stickyCookie(values: AnnotationValues, isNginx: boolean): StickyCookie | undefined {
  if (values.matching('affinity', /^cookie$/, '"cookie"') === undefined) return undefined;
  return {
    name: values.matching('session-cookie-name', /^[\w.~-]+$/, 'a cookie name') ?? 'INGRESSCOOKIE',
    path: values.matching('session-cookie-path', /^[\w.~/:-]+$/, 'a path'),
    domain: values.matching('session-cookie-domain', /^[\w.-]+$/, 'a domain'),
    sameSite: values.matching('session-cookie-samesite', /^(?:none|lax|strict)$/i, 'None, Lax or Strict'),
    maxAgeSeconds: values.number('session-cookie-max-age'),
    expiresSeconds: values.number('session-cookie-expires'),
    isSecure: values.flag('session-cookie-secure') === true,
    adaptsSameSite: values.flag('session-cookie-conditional-samesite-none') === true,
    movesOnFailure: values.flag('session-cookie-change-on-failure') ?? !isNginx,
  };
}

function retries(values: AnnotationValues, isNginx: boolean, readTimeoutMs: number): Retries | undefined {
  const listed = values.list('proxy-next-upstream');
  const tries = values.number('proxy-next-upstream-tries');
  if (!isNginx && listed.length === 0 && tries === undefined) return undefined;
  const conditions = listed.length > 0 ? listed : ['error', 'timeout'];
  const other = conditions.find(
    (text) => !/^(?:off|error|timeout|invalid_header|http_(?:40[34]|50[0234]))$/.test(text),
  );
  if (other !== undefined) throw new InvalidAnnotation('proxy-next-upstream', `${other} is not supported`);
  // Only timeouts take long enough to use up the time for retries.
  const timeoutsAllowed = Math.ceil(
    (values.durationMs('proxy-next-upstream-timeout', isNginx) || Infinity) / readTimeoutMs,
  );
  const failures = retriedFailures.filter((failure) => conditions.includes(failure));
  const count = conditions.includes('off') ? 0 : (tries || nginxTries) - 1;
  return {
    count: timeoutsAllowed > 1 && failures.includes('timeout') ? Math.min(count, timeoutsAllowed - 1) : count,
    failures: timeoutsAllowed > 1 ? failures : failures.filter((failure) => failure !== 'timeout'),
    statuses: conditions.filter((text) => text.startsWith('http_')).map((text) => Number(text.slice(-3))),
  };
}

/** Returns the settings of a backend, without its servers and actions. */
export function backendSettings(values: AnnotationValues, isNginx: boolean): Backend {
  const protocol = values.matching('backend-protocol', /^(?:HTTP|GRPC)S?$/i, 'HTTP, HTTPS, GRPC or GRPCS');
  const serverTimeoutMs = values.durationMs('proxy-read-timeout', isNginx);
  const hashKey = values.text('upstream-hash-by');
  return {
    protocol: protocols[protocol?.toUpperCase() ?? (isNginx ? 'HTTP' : '')],
    serverTimeoutMs,
    tunnelTimeoutMs: serverTimeoutMs ?? (isNginx ? nginxReadTimeoutMs : undefined),
    connectTimeoutMs:
      values.durationMs('proxy-connect-timeout', isNginx) || (isNginx ? nginxConnectTimeoutMs : undefined),
    stickyCookie: stickyCookie(values, isNginx),
    hashKey: hashKey === undefined ? undefined : validTemplate('upstream-hash-by', parseValueTemplate(hashKey)),
    retries: retries(values, isNginx, serverTimeoutMs || nginxReadTimeoutMs),
  };
}
