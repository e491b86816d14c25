import type { Transport } from '../../../client/transport.ts';
import { getJson } from '../../recording/get-json.ts';

interface ConfigMaps {
  readonly items?: readonly { readonly data?: Readonly<Record<string, string>> }[];
}

/** Reads one key of a ConfigMap in `kube-system`. Returns undefined if it is missing or forbidden. */
export async function readSetting(
  transport: Transport,
  name: string,
  key: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  // Use a list instead of a GET, because browsers log every 404 as a console error.
  const path = `/api/v1/namespaces/kube-system/configmaps?fieldSelector=metadata.name%3D${name}`;
  const { status, body } = await getJson<ConfigMaps>(transport, path, signal);
  return status === 200 ? body.items?.[0]?.data?.[key] : undefined;
}
