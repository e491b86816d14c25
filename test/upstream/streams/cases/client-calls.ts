/** Calls of the generated methods of the official clients, with empty, escaped and default arguments. */
import { namespace } from '../fixture/fixture.ts';

export interface ClientCall {
  readonly api: 'CoreV1Api' | 'AppsV1Api' | 'CustomObjectsApi';
  /** The names of methods and arguments are those of the Python client. */
  readonly method: string;
  readonly args: Readonly<Record<string, unknown>>;
}

/** Returns the call itself, and two variants for each string argument: one empty, and one that needs escapes. */
function variants(method: string, args: ClientCall['args'], api: ClientCall['api'] = 'CoreV1Api'): ClientCall[] {
  const names = Object.keys(args).filter((name) => typeof args[name] === 'string' && name !== 'dry_run');
  const changes = names.flatMap((name) => [{ [name]: '' }, { [name]: 'a/b c' }]);
  return [{}, ...changes].map((change) => ({ api, method, args: { ...args, ...change } }));
}

const pod = { namespace, name: 'running' };
const service = { namespace, name: 'web:web' };
const dryRun = { namespace, dry_run: 'All' };
const body = { metadata: { name: 'fixture' } };
const widgets = { group: 'example.com', version: 'v1', namespace, plural: 'widgets' };

export const clientCalls: readonly ClientCall[] = [
  ...variants('list_namespaced_pod', {
    namespace,
    label_selector: 'app=running',
    field_selector: 'metadata.name=running',
  }),
  ...variants('list_namespaced_deployment', { namespace }, 'AppsV1Api'),
  ...variants('read_namespaced_deployment_scale', pod, 'AppsV1Api'),
  ...variants('list_namespaced_custom_object', widgets, 'CustomObjectsApi'),
  ...variants('get_namespaced_custom_object', { ...widgets, name: 'a' }, 'CustomObjectsApi'),
  ...variants('read_namespace', { name: namespace }),
  ...variants('read_node_status', { name: 'NODE' }),
  ...variants('read_namespaced_pod', pod),
  ...variants('read_namespaced_pod_status', pod),
  ...variants('read_namespaced_pod_log', { ...pod, container: 'main', follow: false, tail_lines: 2 }),
  ...variants('create_namespaced_secret', { ...dryRun, body, field_manager: 'test' }),
  ...variants('replace_namespaced_config_map', { ...dryRun, name: 'fixture', body }),
  ...variants('delete_namespaced_config_map', { ...dryRun, name: 'fixture', propagation_policy: 'Background' }),
  ...variants('delete_collection_namespaced_config_map', dryRun),
  ...['get', 'post', 'put', 'patch', 'delete', 'head', 'options'].flatMap((verb) => [
    ...variants(`connect_${verb}_namespaced_pod_proxy_with_path`, { ...pod, path: 'api/v1/status' }),
    ...variants(`connect_${verb}_namespaced_service_proxy_with_path`, { ...service, path: '/metrics' }),
  ]),
  ...variants('connect_get_namespaced_pod_proxy', { ...pod, path: 'a/b' }),
  ...variants('connect_post_namespaced_service_proxy', service),
  ...variants('connect_get_node_proxy_with_path', { name: 'NODE', path: 'stats/summary' }),
];

/** Each client runs these through its own WebSocket code. */
export const execCalls: readonly ClientCall[] = [
  { stdout: true, stderr: true },
  { stdout: true },
  { stderr: true, stdout: false },
  {},
  { stdout: true, container: '' },
  ...['waiting', 'succeeded', 'unscheduled', 'several', 'absent', ''].map((name) => ({ name, stdout: true })),
].map((args) => ({
  api: 'CoreV1Api',
  method: 'connect_get_namespaced_pod_exec',
  args: { ...pod, command: ['ls', '-d', '/fixture', '/absent file'], ...args },
}));

export function callName({ method, args }: ClientCall): string {
  const pairs = Object.entries(args).map(([name, value]) => `${name}=${JSON.stringify(value).replaceAll('"', "'")}`);
  return `${method}(${pairs.join(', ')})`;
}

export function withNodeName(call: ClientCall, nodeName: string): ClientCall {
  return call.args['name'] === 'NODE' ? { ...call, args: { ...call.args, name: nodeName } } : call;
}
