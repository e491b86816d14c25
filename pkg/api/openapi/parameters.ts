import { types } from '../../generated/schema.ts';

const objects = ['application/json', 'application/yaml', 'application/vnd.kubernetes.protobuf', 'application/cbor'];

export const mediaTypeLists = {
  none: [],
  any: ['*/*'],
  json: ['application/json'],
  jwks: ['application/jwk-set+json'],
  discovery: objects.slice(0, 3),
  objects,
  stream: [
    ...objects,
    'application/json;stream=watch',
    'application/vnd.kubernetes.protobuf;stream=watch',
    'application/cbor-seq',
  ],
  patches: [
    'application/json-patch+json',
    'application/merge-patch+json',
    'application/strategic-merge-patch+json',
    'application/apply-patch+yaml',
    'application/apply-patch+cbor',
  ],
  log: ['text/plain', ...objects],
} as const satisfies Record<string, readonly string[]>;

/** Returns the query parameters of an operation, which are the fields of an options type. */
export function optionFields(typeName: string): readonly string[] {
  return (types[typeName]?.fields ?? []).map((field) => field.name).sort();
}

const meta = 'io.k8s.apimachinery.pkg.apis.meta.v1';

function set(typeNames: readonly string[], ...more: readonly string[]): readonly string[] {
  return [...new Set([...typeNames.flatMap(optionFields), ...more])].sort();
}

function without(names: readonly string[], ...drop: readonly string[]): readonly string[] {
  return names.filter((name) => !drop.includes(name));
}

const list = set([`${meta}.ListOptions`], 'pretty');
const remove = without(set([`${meta}.DeleteOptions`], 'pretty'), 'preconditions');

export const querySets = {
  none: [],
  get: ['pretty'],
  list,
  write: without(set([`${meta}.CreateOptions`], 'pretty'), 'force'),
  patch: set([`${meta}.PatchOptions`], 'pretty'),
  delete: remove,
  deleteCollection: without([...new Set([...list, ...remove])].sort(), 'watch', 'allowWatchBookmarks'),
  log: without(set(['io.k8s.api.core.v1.PodLogOptions'], 'pretty'), 'sinceTime'),
} satisfies Record<string, readonly string[]>;

/** The field type of each query parameter. Other options types add only strings. */
const scalars = new Map(
  [
    ...['List', 'Delete', 'Patch'].map((name) => `${meta}.${name}Options`),
    ...['Log', 'Exec', 'PortForward'].map((name) => `io.k8s.api.core.v1.Pod${name}Options`),
  ].flatMap((typeName) => (types[typeName]?.fields ?? []).map(({ name, type }) => [name, type])),
);

export function queryParameterType(name: string): 'integer' | 'boolean' | 'string' {
  const scalar = scalars.get(name);
  return scalar === 'int32' || scalar === 'int64' ? 'integer' : scalar === 'bool' ? 'boolean' : 'string';
}

const docs: Readonly<Record<string, string>> = {
  allowWatchBookmarks: 'Lets the server send events of type BOOKMARK, which contain only a resourceVersion.',
  command: 'The program to run and its arguments. It is not run in a shell.',
  container: 'The container of the pod; optional if there is only one.',
  continue:
    'The continue token of the previous response, to get the next page. An expired token is rejected with status 410.',
  dryRun: 'With the value All the request is processed completely, but nothing is stored.',
  fieldManager: 'The name under which field ownership is recorded. Server-side apply requires it.',
  fieldSelector: 'Selects objects by their fields, for example status.phase=Running.',
  fieldValidation:
    'How to handle unknown or duplicate fields: Ignore drops them, Warn (the default) sends a warning, Strict rejects the request.',
  follow: 'Streams new lines as they are written.',
  force: 'Takes over fields that another manager owns. Server-side apply only.',
  gracePeriodSeconds: 'Grace period in seconds before the object is deleted; 0 deletes it immediately.',
  ignoreStoreReadErrorWithClusterBreakingPotential:
    'Deletes an object that can no longer be decoded, without its finalizers. Dangerous.',
  insecureSkipTLSVerifyBackend: 'Does not check the certificate of the kubelet.',
  labelSelector: 'Selects objects by their labels, for example app=web,tier!=db.',
  limit: 'The maximum number of objects in one response; continue returns the next ones.',
  limitBytes: 'Ends the output after this many bytes.',
  logpath: 'Path of the log file.',
  name: 'Name of the object.',
  namespace: 'Namespace of the object.',
  orphanDependents: 'Superseded by propagationPolicy.',
  path: 'The rest of the URL, which is forwarded unchanged.',
  ports: 'Ports to forward.',
  pretty: 'With the value true the response is indented.',
  previous: 'Returns the output of the previous instance of the container.',
  propagationPolicy:
    'The handling of dependents: Orphan keeps them, Background deletes them after the object, Foreground before it.',
  resourceVersion:
    'The version to read: empty is the latest one, 0 any cached one, any other value one that is at least as new.',
  resourceVersionMatch: 'How resourceVersion is matched: NotOlderThan or Exact.',
  sendInitialEvents: 'Starts a watch with the existing objects, followed by a bookmark.',
  shardSelector: 'Selects the objects of one shard.',
  sinceSeconds: 'Returns only lines from the last this many seconds.',
  stderr: 'Streams standard error.',
  stdin: 'Streams standard input.',
  stdout: 'Streams standard output.',
  stream: 'Which output to return: All, Stdout or Stderr.',
  tailLines: 'The number of lines to return from the end of the log.',
  timeoutSeconds: 'Ends the request after this many seconds, regardless of activity.',
  timestamps: 'Prefixes each line with its time.',
  tty: 'Allocates a TTY for the command.',
  watch: 'Streams changes instead of returning a list.',
};

export function parameterDoc(name: string): string {
  return docs[name] ?? '';
}
