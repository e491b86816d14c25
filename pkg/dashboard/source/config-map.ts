import type { Transport } from '../../client/transport.ts';
import { getJson } from '../../recording/get-json.ts';

interface ConfigMaps {
  readonly items?: readonly { readonly data?: Readonly<Record<string, string>> }[];
}

/** One value of a ConfigMap in `kube-system`. Undefined if there is none, or if this user may not read it. */
export async function readSetting(
  transport: Transport,
  name: string,
  key: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  // A list of one: browsers write an error into their console for each 404.
  const path = `/api/v1/namespaces/kube-system/configmaps?fieldSelector=metadata.name%3D${name}`;
  const { status, body } = await getJson<ConfigMaps>(transport, path, signal);
  return status === 200 ? body.items?.[0]?.data?.[key] : undefined;
}
