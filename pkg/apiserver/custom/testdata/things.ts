import { startLiveServer, type LiveServer, type Reply } from './live-server.ts';

/** Starts a server with the namespace `n`. */
export async function startWithNamespace(): Promise<LiveServer> {
  const server = await startLiveServer();
  expect((await server.send('POST', '/api/v1/namespaces', { body: { metadata: { name: 'n' } } })).status).toBe(201);
  return server;
}

export const crds = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';

export interface Options {
  readonly scope?: string;
  readonly names?: object;
  readonly version?: object;
  readonly versions?: readonly object[];
  readonly conversion?: object;
}

export function definition(
  group: string,
  schema: object,
  { scope = 'Namespaced', names = {}, version = {}, versions, conversion }: Options = {},
): object {
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `things.${group}` },
    spec: {
      group,
      scope,
      names: { plural: 'things', kind: 'Thing', ...names },
      ...(conversion === undefined ? {} : { conversion }),
      versions: versions ?? [
        { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: schema }, ...version },
      ],
    },
  };
}

/** Returns a function that creates a CRD in the current server and returns the path of its objects. */
export const definer =
  (server: () => LiveServer) =>
  async (group: string, schema: object, options: Options = {}): Promise<string> => {
    const made = await server().send('POST', crds, { body: definition(group, schema, options) });
    expect([made.status, made.body['message']]).toEqual([201, undefined]);
    await server().until(`${crds}/things.${group}`, ({ text }) => text.includes('InitialNamesAccepted'));
    return `/apis/${group}/v1/namespaces/n/things`;
  };

export const thing = (group: string, name: string, members: object = {}, version = 'v1'): object => ({
  apiVersion: `${group}/${version}`,
  kind: 'Thing',
  metadata: { name },
  ...members,
});
export const merge = { 'content-type': 'application/merge-patch+json' };
export const apply = { 'content-type': 'application/apply-patch+yaml' };
export const spec = (properties: object, more: object = {}): object => ({
  type: 'object',
  properties: { spec: { type: 'object', properties, ...more } },
});
export const messageOf = (reply: Reply): unknown => reply.body['message'];
