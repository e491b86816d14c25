import { ClientError } from '../../../client/client-error.ts';
import { discoverResources, type ListedResource } from '../../../client/discovery.ts';
import type { Transport } from '../../../client/transport.ts';
import { getJson } from '../../recording/get-json.ts';

/** Returns the preferred version of every resource that can be listed, including custom resources. */
export async function listableResources(transport: Transport, signal: AbortSignal): Promise<readonly ListedResource[]> {
  const raw = async <R>(_method: string, path: string, _body?: unknown, options?: { accept?: string }): Promise<R> => {
    const { status, body } = await getJson<R>(transport, path, signal, { accept: options?.accept });
    if (status === 200) return body;
    throw new ClientError('unavailable', `discovery failed with status ${status}`, { status, reason: '' });
  };
  const { resources } = await discoverResources({ raw });
  return resources.filter(({ preferred, verbs }) => preferred && verbs.includes('list'));
}
