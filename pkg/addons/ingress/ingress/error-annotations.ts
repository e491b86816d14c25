import type { AnnotationValues } from './annotation-values.ts';

export interface ErrorSettings {
  /** The name of a Service. */
  readonly defaultBackend: string | undefined;
  readonly statuses: readonly number[];
  readonly intercepts: boolean;
}

/** The proxy can produce these without a response from the backend. */
const proxyStatuses = [401, 403, 413, 502, 504];

export function errorSettings(values: AnnotationValues): ErrorSettings {
  const name = 'custom-http-errors';
  const isValid = values.matching(name, /^[\s,]*(?:[345]\d\d(?:[\s,]+|$))+$/, 'a list of error statuses') !== undefined;
  const statuses = isValid ? values.list(name).map(Number) : [];
  const defaultBackend = values.text('default-backend');
  const unreplaced = statuses.filter((status) => proxyStatuses.includes(status));
  if (defaultBackend !== undefined && unreplaced.length > 0) {
    values.warn(name, `the proxy's own responses with status ${unreplaced.join(', ')} keep their plain text`);
  }
  return { defaultBackend, statuses, intercepts: values.flag('disable-proxy-intercept-errors') !== true };
}
