import { eventually, step } from '../cluster.ts';
import { checkGitOps, repositoryUrl } from '../gitops.ts';
import { defineProject } from '../project.ts';

const version = '3.4.3';

const application = `
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: web
  namespace: argocd
  finalizers: [resources-finalizer.argocd.argoproj.io]
spec:
  project: default
  source: {repoURL: '${repositoryUrl}', targetRevision: main, path: .}
  destination: {server: 'https://kubernetes.default.svc', namespace: web}
  syncPolicy:
    automated: {prune: true, selfHeal: true}
`;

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

    const web = ['--namespace=argocd', 'application/web'];
    await checkGitOps(cluster, {
      manifests: application,
      synced: (hash) =>
        eventually(`the Application to be synced to ${hash} and healthy`, async () => {
          const template = '{.status.sync.revision} {.status.sync.status} {.status.health.status}';
          const status = await cluster.kubectl('get', ...web, `--output=jsonpath=${template}`);
          // Argo CD polls the repository only every three minutes.
          if (!status.startsWith(hash))
            await cluster.kubectl('annotate', ...web, '--overwrite', 'argocd.argoproj.io/refresh=normal');
          return status === `${hash} Synced Healthy`;
        }),
      remove: () => cluster.kubectl('delete', ...web, '--timeout=15m'),
    });
    // A container without probes counts as ready until it crashes.
    await cluster.waitFor('argocd', 'condition=Available', 'deployments', '--all');
  },
});
