import { request, type RequestOptions } from 'node:https';
import { KubeConfig } from '@kubernetes/client-node';
import { readTextResponse, responseTo } from '../../../pkg/base/http/client-response.ts';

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
    const call = request({
      ...options,
      hostname,
      port,
      method,
      path,
      headers: { ...options.headers, 'content-type': type, ...headers },
    });
    return readTextResponse(await responseTo(call, body === undefined ? undefined : JSON.stringify(body)));
  };
}
