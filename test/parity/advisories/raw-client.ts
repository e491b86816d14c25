import { request, type RequestOptions } from 'node:https';
import { KubeConfig } from '@kubernetes/client-node';

export interface Answer {
  readonly status: number;
  readonly text: string;
}

export type Send = (
  method: string,
  path: string,
  body?: object,
  headers?: Readonly<Record<string, string>>,
) => Promise<Answer>;

/** Returns a function that sends requests with unmodified paths. Client libraries would normalize them. */
export function rawClient(kubeconfig: string): Send {
  const config = new KubeConfig();
  config.loadFromString(kubeconfig);
  const { hostname, port } = new URL(config.getCurrentCluster()?.server ?? '');
  return async (method, path, body, headers = {}) => {
    const options: RequestOptions = {};
    // The library declares different types for the same options.
    await config.applyToHTTPSOptions(options as Parameters<KubeConfig['applyToHTTPSOptions']>[0]);
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    return new Promise((resolve, reject) => {
      const call = request(
        { ...options, hostname, port, method, path, headers: { ...options.headers, 'content-type': type, ...headers } },
        (response) => {
          let text = '';
          response.setEncoding('utf8');
          response.on('data', (chunk: string) => {
            text += chunk;
          });
          response.on('end', () => resolve({ status: response.statusCode ?? 0, text }));
          response.on('error', reject);
        },
      );
      call.on('error', reject);
      call.end(body === undefined ? undefined : JSON.stringify(body));
    });
  };
}
