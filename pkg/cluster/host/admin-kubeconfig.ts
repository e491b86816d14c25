import { readFileSync } from 'node:fs';
import { readYaml } from '../../api/yaml/read-yaml.ts';
import { yamlText } from '../../api/yaml/yaml-text.ts';
import { attempt } from '../../base/errors.ts';
import type { JsonValue } from '../../base/json.ts';
import { type ClientConfig, parseKubeconfig } from '../../client/kubeconfig.ts';

interface Entry {
  readonly name?: string;
  readonly cluster?: { readonly server?: string };
  readonly context?: { readonly cluster?: string; readonly user?: string };
}
type List = 'clusters' | 'users' | 'contexts';
type Kubeconfig = { readonly 'current-context'?: string } & { readonly [K in List]?: readonly Entry[] | null };

/** Returns the kubeconfig with another server URL. */
export function withServer(kubeconfig: string, url: string): string {
  return kubeconfig.replace(/server: .*/, `server: ${url}`);
}

/** Returns the kubeconfig with the name that the server's certificate must have. */
export function withTlsServerName(kubeconfig: string, name: string): string {
  if (kubeconfig.includes('tls-server-name:')) return kubeconfig;
  return kubeconfig.replace(/^( +)server: .*/m, `$&\n$1tls-server-name: ${name}`);
}

/** The contexts that kubeadm and a quick cluster write. */
const ownContexts = ['kubernetes-admin@kubernetes', 'admin@embedded'];

function parse(text: string): Kubeconfig {
  return (readYaml(text) as Kubeconfig | null) ?? {};
}

function print(config: Kubeconfig): string {
  return yamlText({ apiVersion: 'v1', kind: 'Config', ...config } as object as JsonValue);
}

/** Finds the entries that kubeadm or a quick cluster wrote. A context's name is USER@CLUSTER, also in a kind cluster. */
function findAdmin(config: Kubeconfig): { readonly cluster: Entry; readonly user: Entry } | undefined {
  const kindContexts = (config.contexts ?? []).flatMap(({ name }) =>
    name?.startsWith('kubernetes-admin@') ? name : [],
  );
  for (const context of [...ownContexts, ...kindContexts]) {
    const [userName, clusterName] = context.split('@');
    const cluster = config.clusters?.find(({ name }) => name === clusterName);
    const user = config.users?.find(({ name }) => name === userName);
    if (cluster !== undefined && user !== undefined) return { cluster, user };
  }
  return undefined;
}

/** Returns a kubeconfig with only the cluster and its administrator, whatever the user has added or selected. */
export function adminEntries(text: string): string | undefined {
  const admin = attempt(() => findAdmin(parse(text)));
  if (admin === undefined) return undefined;
  const context = { cluster: admin.cluster.name ?? '', user: admin.user.name ?? '' };
  const name = `${context.user}@${context.cluster}`;
  return print({
    clusters: [admin.cluster],
    contexts: [{ name, context }],
    'current-context': name,
    users: [admin.user],
  });
}

/** Reads a node's admin.conf. Its current context is ignored, because kubectl in the node's shell edits that file. */
export function loadAdminConfig(file: string, text: string = readFileSync(file, 'utf8')): ClientConfig {
  return parseKubeconfig(adminEntries(text) ?? text, { file });
}

/** Returns the flags that make kubectl ignore the current context of a node's admin.conf. */
export function adminKubectlFlags(text: string): readonly string[] {
  const admin = attempt(() => findAdmin(parse(text)));
  return admin === undefined ? [] : [`--cluster=${admin.cluster.name}`, `--user=${admin.user.name}`];
}

/** Returns the entries of other clusters. Throws if the text is not a kubeconfig. */
export function otherClusterEntries(text: string): string {
  const config = parse(text);
  const admin = findAdmin(config);
  const clusters = (config.clusters ?? []).filter((entry) => entry !== admin?.cluster);
  const contexts = (config.contexts ?? []).filter(({ context }) => context?.cluster !== admin?.cluster.name);
  const isAdminUsed = contexts.some(({ context }) => context?.user === admin?.user.name);
  const users = (config.users ?? []).filter((entry) => entry !== admin?.user || isAdminUsed);
  const current = contexts.find(({ name }) => name === config['current-context']);
  return print({ ...config, clusters, contexts, users, 'current-context': current?.name ?? '' });
}

/** Whether a kubeconfig has only what `coxswain create` and `coxswain kind` have added to it. */
export function hasOnlyNamedClusters(text: string): boolean {
  const isNamed = ({ name = '' }: Entry): boolean => /^(k3d-coxswain|kind)-/.test(name);
  return attempt(() => parse(text).clusters?.every(isNamed)) === true;
}

/** Removes the stale context that a quick cluster or a kubeadm cluster left in the same state directory. */
function withoutOtherKind(old: Kubeconfig | null, own: Kubeconfig): Kubeconfig | null {
  const stale = old?.contexts?.find(({ name = '' }) => ownContexts.includes(name) && name !== own.contexts?.[0]?.name);
  const { cluster, user } = stale?.context ?? {};
  const server = old?.clusters?.find(({ name }) => name === cluster)?.cluster?.server ?? '';
  if (old === null || stale === undefined || !server.startsWith('https://127.0.0.1:')) return old;
  const contexts = (old.contexts ?? []).filter((entry) => entry !== stale);
  const isUsed = (field: 'cluster' | 'user', name?: string): boolean =>
    contexts.some((row) => row.context?.[field] === name);
  return {
    ...old,
    contexts,
    clusters: (old.clusters ?? []).filter(({ name }) => name !== cluster || isUsed('cluster', name)),
    users: (old.users ?? []).filter(({ name }) => name !== user || isUsed('user', name)),
  };
}

/**
 * Returns an administrator's kubeconfig with the cluster's current credentials. The user's additions are kept: a
 * context's default namespace, other contexts and other clusters. The current context always points to this cluster,
 * because a start tells the user to export the file.
 */
export function refreshedKubeconfig(present: string, fresh: string): string {
  const own = readYaml(fresh) as Kubeconfig;
  const old = withoutOtherKind(readYaml(present) as Kubeconfig | null, own);
  const [cluster, context] = [own.clusters?.[0]?.name, own.contexts?.[0]?.name];
  if (cluster === undefined || context === undefined || (old?.contexts ?? []).length === 0) return fresh;
  const merged = (list: List, wins: Kubeconfig, other: Kubeconfig | null): readonly Entry[] => {
    const first = wins[list] ?? [];
    const names = new Set(first.map(({ name }) => name));
    return [...first, ...(other?.[list] ?? []).filter(({ name }) => !names.has(name))];
  };
  const contexts = merged('contexts', old ?? {}, own);
  const current = contexts.find(({ name }) => name === old?.['current-context']);
  const result = {
    ...old,
    clusters: merged('clusters', own, old),
    users: merged('users', own, old),
    contexts,
    'current-context': current?.context?.cluster === cluster ? current.name : context,
  };
  return yamlText(result as object as JsonValue);
}
