import type { Resource } from './requests.ts';

export type Read = (path: string) => Promise<unknown>;

interface ResourceList {
  readonly resources: readonly {
    readonly name: string;
    readonly namespaced: boolean;
    readonly kind: string;
    readonly verbs: readonly string[];
  }[];
}

/** Lists every resource and subresource in the server's discovery documents. */
export async function discover(read: Read): Promise<readonly Resource[]> {
  const { groups } = (await read('/apis')) as {
    readonly groups: readonly { readonly versions: readonly { readonly groupVersion: string }[] }[];
  };
  const found: Resource[] = [];
  for (const groupVersion of ['v1', ...groups.flatMap(({ versions }) => versions.map((one) => one.groupVersion))]) {
    const [group, version] = groupVersion.includes('/') ? (groupVersion.split('/') as [string, string]) : ['', 'v1'];
    const base = group === '' ? '/api/v1' : `/apis/${groupVersion}`;
    const { resources } = (await read(base)) as ResourceList;
    for (const { name, namespaced, kind, verbs } of resources)
      found.push({ base, group, version, name, namespaced, kind, verbs });
  }
  return found;
}
