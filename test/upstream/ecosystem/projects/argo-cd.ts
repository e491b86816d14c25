import { readYaml } from '../../../../pkg/api/yaml/read-yaml.ts';
import { type Cluster, eventually, step } from '../cluster.ts';
import { checkGitOps, repositoryUrl } from '../gitops.ts';
import { defineProject } from '../project.ts';

const version = '3.4.3';

const application = (server: string): string => `
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: web
  namespace: argocd
  finalizers: [resources-finalizer.argocd.argoproj.io]
spec:
  project: default
  source: {repoURL: '${repositoryUrl}', targetRevision: main, path: .}
  destination: {server: '${server}', namespace: web}
  syncPolicy:
    automated: {prune: true, selfHeal: true}
`;

interface Kubeconfig {
  readonly clusters: readonly [
    { readonly cluster: { readonly server: string; readonly 'certificate-authority-data': string } },
  ];
  readonly users: readonly [{ readonly user: Readonly<Record<'client-certificate-data' | 'client-key-data', string>> }];
}

/** Gives Argo CD only the spoke's server, CA and credentials, as its manual does. Returns the server. */
async function addSpoke(hub: Cluster, spoke: Cluster): Promise<string> {
  const { clusters, users } = readYaml(await spoke.coxswain('kubeconfig', '--internal')) as unknown as Kubeconfig;
  const [{ cluster }] = clusters;
  const [{ user }] = users;
  const tlsClientConfig = {
    caData: cluster['certificate-authority-data'],
    certData: user['client-certificate-data'],
    keyData: user['client-key-data'],
  };
  await hub.apply(
    JSON.stringify({
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'spoke', namespace: 'argocd', labels: { 'argocd.argoproj.io/secret-type': 'cluster' } },
      stringData: { name: 'spoke', server: cluster.server, config: JSON.stringify({ tlsClientConfig }) },
    }),
  );
  return cluster.server;
}

/** Lets the Argo CD of `hub` deploy to `target`, which it knows as `server`. */
function checkDeployment(hub: Cluster, server: string, target: Cluster): Promise<void> {
  const web = ['--namespace=argocd', 'application/web'];
  const synced = (hash: string): Promise<boolean> =>
    eventually(`the Application to be synced to ${hash} and healthy`, async () => {
      const template = '{.status.sync.revision} {.status.sync.status} {.status.health.status}';
      const status = await hub.kubectl('get', ...web, `--output=jsonpath=${template}`);
      // Argo CD polls the repository only every three minutes.
      if (!status.startsWith(hash))
        await hub.kubectl('annotate', ...web, '--overwrite', 'argocd.argoproj.io/refresh=normal');
      return status === `${hash} Synced Healthy`;
    });
  const remove = (): Promise<string> => hub.kubectl('delete', ...web, '--timeout=15m');
  return checkGitOps(hub, { manifests: application(server), synced, remove }, target);
}

export const argoCd = defineProject({
  name: 'argo-cd',
  version,
  manifests: {
    'install.yaml': `https://raw.githubusercontent.com/argoproj/argo-cd/v${version}/manifests/install.yaml`,
  },
  createFlags: ['--workers=0'],
  async scenario(cluster, files) {
    step('Install Argo CD');
    await cluster.kubectl('create', 'namespace', 'argocd');
    await cluster.kubectl('apply', '--namespace=argocd', '--server-side', `--filename=${files['install.yaml']}`);
    await cluster.rolledOut('argocd');

    await checkDeployment(cluster, 'https://kubernetes.default.svc', cluster);

    step('Create a second cluster, and deploy to it');
    const spoke = cluster.named('spoke');
    await spoke.create('--quick');
    await checkDeployment(cluster, await addSpoke(cluster, spoke), spoke);
    // A container without probes counts as ready until it crashes.
    await cluster.waitFor('argocd', 'condition=Available', 'deployments', '--all');
  },
});
