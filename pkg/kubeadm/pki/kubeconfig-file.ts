import { readYaml } from '../../api/yaml/read-yaml.ts';
import { yamlText } from '../../api/yaml/yaml-text.ts';
import { KubeadmError } from '../config/kubeadm-error.ts';

type Fields = Readonly<Record<string, string | undefined>>;

interface KubeconfigFile {
  readonly 'current-context'?: string;
  readonly clusters?: readonly { readonly name: string; readonly cluster: Fields }[] | null;
  readonly contexts?:
    | readonly { readonly name: string; readonly context: { readonly cluster?: string; readonly user?: string } }[]
    | null;
  readonly users?: readonly { readonly name: string; readonly user: Fields }[] | null;
}

export interface CurrentContext {
  readonly cluster: Fields;
  /** Empty if the file has no credentials. */
  readonly user: Fields;
}

interface Found extends CurrentContext {
  readonly clusterName: string;
  readonly userName: string | undefined;
}

function find(config: KubeconfigFile | null, file: string): Found {
  const wanted = config?.['current-context'] ?? '';
  const context = config?.contexts?.find(({ name }) => name === wanted)?.context;
  if (context === undefined)
    throw new KubeadmError(
      'bad-input',
      `the kubeconfig ${file} has no context "${wanted}", which is its current-context`,
    );
  const cluster = config?.clusters?.find(({ name }) => name === context.cluster);
  if (cluster === undefined)
    throw new KubeadmError('bad-input', `the kubeconfig ${file} has no cluster "${context.cluster ?? ''}"`);
  const user = config?.users?.find(({ name }) => name === context.user);
  return { cluster: cluster.cluster, clusterName: cluster.name, user: user?.user ?? {}, userName: user?.name };
}

/** Returns the cluster and user of a kubeconfig's current context. Other entries belong to the user. */
export function contextInUse(text: string, file: string): CurrentContext {
  return find(readYaml(text) as KubeconfigFile | null, file);
}

/** Updates fields of the current context's cluster and user. An undefined value removes the field. */
export function withCurrentContext(
  text: string,
  file: string,
  changes: { readonly cluster?: Fields; readonly user?: Fields },
): string {
  const config = readYaml(text) as KubeconfigFile;
  const { clusterName, userName } = find(config, file);
  return yamlText({
    ...config,
    clusters: config.clusters?.map((row) =>
      row.name === clusterName ? { ...row, cluster: { ...row.cluster, ...changes.cluster } } : row,
    ),
    users: config.users?.map((row) =>
      row.name === userName ? { ...row, user: { ...row.user, ...changes.user } } : row,
    ),
  });
}
