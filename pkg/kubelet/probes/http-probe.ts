import type { Clock } from '../../base/clock.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { ContainerPort, HTTPGetAction } from '../../generated/types/core-v1.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import { httpGet, HttpGetError } from './http-get.ts';

/** The result of one probe. `warning` counts as success and is reported as an event. */
export interface ProbeResult {
  readonly outcome: 'success' | 'warning' | 'failure' | 'unknown';
  readonly output: string;
}

/** Returns the number of a port. Throws KubeletError if the container has no port with that name. */
export function resolvePort(port: number | string, ports: readonly ContainerPort[] | undefined): number {
  if (/^\d+$/.test(String(port))) return Number(port);
  const found = ports?.find(({ name }) => name === port);
  if (found === undefined) throw new KubeletError('configError', `strconv.Atoi: parsing "${port}": invalid syntax`);
  return found.containerPort;
}

/**
 * Returns the host of a probe or hook. An empty host means the pod IP; static pod manifests can contain one, while the
 * API omits it.
 */
export function targetHost(host: string | undefined, podIp: string): string {
  return host === undefined || host === '' ? podIp : host;
}

/** Percent-encodes a path that has one character for each byte. */
function encodePath(bytes: string): string {
  const hex = (byte: string): string => byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0');
  return bytes.replace(/[^\w.~$&+,/:;=@-]/g, (byte) => `%${hex(byte)}`);
}

/**
 * Escapes a path as Go's URL does. The query stays as it is, even if that makes the request invalid. Text with a
 * malformed escape or a control character is all path, including its `?` and `#`.
 */
function escapePath(text: string): string {
  const bytesOf = (characters: string): string => Buffer.from(characters).toString('latin1');
  const [path = ''] = text.split(/[?#]/, 1);
  if (/%(?![\da-f]{2})/i.test(path) || /[^\x20-\x7e\x80-\uffff]/.test(text)) return encodePath(bytesOf(text));
  if (/^[\w.~!$&'()*+,/:;=@[\]%-]*$/.test(path)) return text;
  // One character that needs an escape makes Go decode the whole path and encode it again.
  const decoded = bytesOf(path).replace(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(parseInt(hex, 16)));
  return encodePath(decoded) + text.slice(path.length);
}

export function httpTarget(action: HTTPGetAction, podIp: string, port: number): string {
  const scheme = (action.scheme ?? 'HTTP').toLowerCase();
  const host = targetHost(action.host, podIp);
  // Upstream parses the path as a URL, and replaces its scheme and host.
  const path = escapePath((action.path ?? '').replace(/^(?:[a-z][a-z\d+.-]*:)?\/\/[^/?#]+/i, ''));
  return `${scheme}://${host.includes(':') ? `[${host}]` : host}:${port}${path.startsWith('/') ? path : `/${path}`}`;
}

/**
 * Sends a GET request, following redirects on the same host only; 200 to 399 is success. Certificates are not verified.
 */
export async function httpProbe(
  url: string,
  headers: HTTPGetAction['httpHeaders'],
  timeoutMs: number,
  clock: Clock,
  version: KubernetesVersion,
  protocol?: HTTPGetAction['protocol'],
): Promise<ProbeResult> {
  try {
    const get = { url, headers: headers ?? [], userAgent: `kube-probe/${version}`, timeoutMs, protocol };
    const { status, body } = await httpGet(get, clock);
    // Upstream discards the result of a probe whose body is truncated.
    if (typeof body !== 'string') return { outcome: 'unknown', output: body.message };
    if (status >= 200 && status < 300) return { outcome: 'success', output: body };
    if (status >= 300 && status < 400)
      return { outcome: 'warning', output: `Probe terminated redirects, Response body: ${body}` };
    return { outcome: 'failure', output: `HTTP probe failed with statuscode: ${status}` };
  } catch (err) {
    if (!(err instanceof HttpGetError)) throw err;
    return { outcome: 'failure', output: err.message };
  }
}
