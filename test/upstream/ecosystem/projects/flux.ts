import { step } from '../cluster.ts';
import { checkGitOps, repositoryUrl } from '../gitops.ts';
import { defineProject } from '../project.ts';

/** Flux 2.9.0 has version 1.9.1 of both controllers. */
const asset = (controller: string, part: string): string =>
  `https://github.com/fluxcd/${controller}/releases/download/v1.9.1/${controller}.${part}.yaml`;

const kustomization = `
apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {name: web, namespace: flux-system}
spec:
  url: ${repositoryUrl}
  ref: {branch: main}
  interval: 10s
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: web, namespace: flux-system}
spec:
  sourceRef: {kind: GitRepository, name: web}
  interval: 10s
  timeout: 5m
  prune: true
  wait: true
`;

export const flux = defineProject({
  name: 'flux',
  version: '2.9.0',
  manifests: {
    'source-controller.crds.yaml': asset('source-controller', 'crds'),
    'source-controller.deployment.yaml': asset('source-controller', 'deployment'),
    'kustomize-controller.crds.yaml': asset('kustomize-controller', 'crds'),
    'kustomize-controller.deployment.yaml': asset('kustomize-controller', 'deployment'),
  },
  createFlags: ['--workers=0'],
  async scenario(cluster, files) {
    step('Install the source and kustomize controllers');
    await cluster.kubectl('create', 'namespace', 'flux-system');
    const binding = ['--clusterrole=cluster-admin', '--serviceaccount=flux-system:default'];
    await cluster.kubectl('create', 'clusterrolebinding', 'flux', ...binding);
    for (const file of Object.values(files))
      await cluster.kubectl('apply', '--namespace=flux-system', '--server-side', `--filename=${file}`);
    await cluster.rolledOut('flux-system');

    await checkGitOps(cluster, {
      manifests: kustomization,
      async synced(hash) {
        const applied = `jsonpath={.status.lastAppliedRevision}=main@sha1:${hash}`;
        await cluster.waitFor('flux-system', applied, 'kustomization/web');
        await cluster.waitFor('flux-system', 'condition=Ready', 'kustomization/web');
      },
      remove: () => cluster.kubectl('delete', '--namespace=flux-system', 'kustomization/web', '--timeout=15m'),
    });
  },
});
