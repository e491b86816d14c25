import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { readYaml } from '../../../api/yaml/read-yaml.ts';

interface Config {
  readonly clusters: readonly [{ readonly cluster: Readonly<Record<string, string>> }];
  readonly users: readonly [{ readonly user: Readonly<Record<string, string>> }];
}

/** Returns a test client for the control API. It authenticates with the kubeconfig's certificate, or with `token`. */
export function apiOf(
  kubeconfig: string,
  token?: string,
): (
  method: string,
  path: string,
  body?: object | Buffer,
  signal?: AbortSignal,
) => Promise<{ readonly status: number; readonly body: Buffer }> {
  const { clusters, users } = readYaml(kubeconfig) as unknown as Config;
  const [{ cluster }, { user }] = [clusters[0], users[0]];
  const pem = (text = ''): Buffer => Buffer.from(text, 'base64');
  const tls = {
    ca: pem(cluster['certificate-authority-data']),
    ...(token === undefined
      ? { cert: pem(user['client-certificate-data']), key: pem(user['client-key-data']) }
      : { headers: { authorization: `Bearer ${token}` } }),
    agent: false as const,
  };
  return async (method, path, body, signal) => {
    const outgoing = request(`${cluster['server'] ?? ''}/coxswain/v1${path}`, { method, signal, ...tls });
    outgoing.end(body === undefined || Buffer.isBuffer(body) ? body : JSON.stringify(body));
    const [response] = (await once(outgoing, 'response')) as [IncomingMessage];
    const chunks: Buffer[] = [];
    for await (const chunk of response) chunks.push(chunk as Buffer);
    return { status: response.statusCode ?? 0, body: Buffer.concat(chunks) };
  };
}
