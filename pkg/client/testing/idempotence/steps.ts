import { apiVersionOf, type ApiObject, keyOf, type Resource } from '../../resource.ts';
import type { MemoryCluster } from './memory-cluster.ts';

const allVerbs = ['create', 'delete', 'get', 'list', 'patch', 'update', 'watch'];

/** An action on the cluster. */
export type Step = (cluster: MemoryCluster) => void;

export const inOrder =
  (...steps: readonly Step[]): Step =>
  (cluster) => {
    for (const step of steps) step(cluster);
  };

/** Creates an object in the default namespace. `metadata` is merged with its name. */
export const create =
  (resource: Resource, name: string, body: object = {}): Step =>
  ({ server }) => {
    const { metadata, ...rest } = body as { readonly metadata?: object };
    const place = resource.namespaced ? { namespace: 'default' } : {};
    server.seed(resource, {
      apiVersion: apiVersionOf(resource),
      kind: resource.kind,
      metadata: { name, ...place, ...metadata },
      ...rest,
    } as ApiObject);
  };

/** Merges fields into an object, for example `{ spec: { replicas: 1 } }`. */
export const change =
  (resource: Resource, name: string, parts: Readonly<Record<string, object>>): Step =>
  ({ server }) => {
    const key = resource.namespaced ? `default/${name}` : name;
    server.change(resource, key, (old) => merged(old, parts));
  };

function merged(old: ApiObject, parts: Readonly<Record<string, object>>): ApiObject {
  const before = old as unknown as Readonly<Record<string, object | undefined>>;
  const changed = Object.entries(parts).map(([name, part]) => [name, { ...before[name], ...part }]);
  return { ...old, ...Object.fromEntries(changed) } as ApiObject;
}

/** Changes all objects of a resource. */
export const changeAll =
  (resource: Resource, parts: Readonly<Record<string, object>>): Step =>
  ({ server }) => {
    for (const object of server.all(resource)) server.change(resource, keyOf(object), (old) => merged(old, parts));
  };

/** Deletes an object like `kubectl delete`, respecting finalizers. */
export const remove =
  (resource: Resource, name: string): Step =>
  ({ server }) => {
    server.remove(resource, resource.namespaced ? `default/${name}` : name);
  };

/** Deletes the objects of these resources and recreates them under the same names. */
export const recreate =
  (...resources: readonly Resource[]): Step =>
  ({ server }) => {
    for (const resource of resources)
      for (const object of server.all(resource)) {
        const { name, namespace, labels, annotations } = object.metadata;
        server.remove(resource, keyOf(object));
        const { spec, status, ...rest } = object as ApiObject & {
          readonly spec?: object;
          readonly status?: { readonly phase?: string };
        };
        const isPod = resource.kind === 'Pod';
        server.seed(resource, {
          ...rest,
          metadata: { name, namespace, labels, annotations },
          ...(spec === undefined ? {} : { spec: isPod ? { ...spec, nodeName: undefined } : spec }),
          ...(status === undefined ? {} : { status: isPod && status.phase !== undefined ? { phase: 'Pending' } : {} }),
        } as ApiObject);
      }
  };

/** Adds a label, an annotation and a finalizer to all objects of these resources. */
export const mark =
  (...resources: readonly Resource[]): Step =>
  ({ server }) => {
    for (const resource of resources)
      for (const object of server.all(resource)) server.change(resource, keyOf(object), marked);
  };

function marked(object: ApiObject): ApiObject {
  const { labels, annotations, finalizers = [] } = object.metadata;
  const metadata = {
    ...object.metadata,
    labels: { ...labels, 'example.com/team': 'mine' },
    annotations: { ...annotations, 'example.com/note': 'mine' },
    finalizers: [...finalizers, 'example.com/mine'],
  };
  return { ...object, metadata };
}

/** Removes all other resources from discovery, because the garbage collector watches everything that it finds. */
export const serveOnly =
  (...resources: readonly (Resource & { readonly verbs?: readonly string[] })[]): Step =>
  ({ server }) => {
    const versions = Map.groupBy(resources, ({ group, version }) =>
      group === '' ? `/api/${version}` : `/apis/${group}/${version}`,
    );
    const groups = [...versions.values()].flatMap(([first]) =>
      first === undefined || first.group === '' ? [] : [{ name: first.group, versions: [{ version: first.version }] }],
    );
    server.documents.set('/apis', { kind: 'APIGroupList', groups });
    for (const [path, served] of versions)
      server.documents.set(path, {
        kind: 'APIResourceList',
        resources: served.map(({ plural, kind, namespaced, verbs = allVerbs }) => ({
          name: plural,
          kind,
          namespaced,
          verbs,
        })),
      });
  };
