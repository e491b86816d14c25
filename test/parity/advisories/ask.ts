import { request, type RequestOptions } from 'node:https';
import { KubeConfig } from '@kubernetes/client-node';

export interface Answer {
  readonly status: number;
  readonly text: string;
}

export type Ask = (
  method: string,
  path: string,
  body?: object,
  headers?: Readonly<Record<string, string>>,
) => Promise<Answer>;

/** Returns how to send requests to the server of a kubeconfig, with paths as they are: libraries would tidy them. */
export function asker(kubeconfig: string): Ask {
  const config = new KubeConfig();
  config.loadFromString(kubeconfig);
  const { hostname, port } = new URL(config.getCurrentCluster()?.server ?? '');
  return async (method, path, body, headers = {}) => {
    const options: RequestOptions = {};
    // The library's types for the same options are other ones.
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
