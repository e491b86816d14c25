import assert from 'node:assert/strict';
import { type Cluster, eventually, step } from './cluster.ts';

/** The repository of the Git server in the cluster. Its branch is `main`, and its objects are in the namespace `web`. */
export const repositoryUrl = 'http://git.default.svc.cluster.local/cgi-bin/repositories/web';

/** Flux needs Git's smart HTTP protocol, so BusyBox's web server runs Git's own CGI program. */
const gitServer = `
apiVersion: v1
kind: Pod
metadata: {name: git, labels: {app: git}}
spec:
  terminationGracePeriodSeconds: 0
  initContainers:
    - name: busybox
      image: busybox:1.37
      command: [cp, /bin/busybox, /srv/busybox]
      volumeMounts: [{name: srv, mountPath: /srv}]
  containers:
    - name: git
      image: buildpack-deps:trixie-scm
      workingDir: /srv
      command: [sh, -ec]
      args:
        - |
          git init --initial-branch=main web
          git -C web config user.name test
          git -C web config user.email test@example.com
          mkdir -p cgi-bin
          ln -sf /usr/lib/git-core/git-http-backend cgi-bin/repositories
          GIT_PROJECT_ROOT=/srv GIT_HTTP_EXPORT_ALL=1 exec ./busybox httpd -f
      readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 2}
      volumeMounts: [{name: srv, mountPath: /srv}]
  volumes: [{name: srv, emptyDir: {}}]
---
apiVersion: v1
kind: Service
metadata: {name: git}
spec:
  selector: {app: git}
  ports: [{port: 80}]
`;

const deployment = (greeting: string): string => `
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: web}
spec:
  replicas: 1
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: web
          image: busybox:1.37
          command: [sleep, '86400']
          env: [{name: GREETING, value: ${greeting}}]
`;

const configMap = `
apiVersion: v1
kind: ConfigMap
metadata: {name: obsolete, namespace: web}
`;

/** Replaces the repository's content with the manifests, and returns the commit's hash. */
async function commit(cluster: Cluster, ...manifests: readonly string[]): Promise<string> {
  const script = 'cd web; echo "$0" > web.yaml; git add .; git commit --quiet --message=Update; git rev-parse HEAD';
  const hash = await cluster.kubectl(
    'exec',
    'git',
    '--container=git',
    '--',
    'sh',
    '-ec',
    script,
    manifests.join('---'),
  );
  return hash.trim();
}

/** A tool that keeps the cluster in sync with `repositoryUrl`. */
interface GitOpsTool {
  /** The objects that make the tool apply and prune the repository, and revert drift. */
  readonly manifests: string;
  /** Waits until the tool reports that it has applied the commit, and that the workload is healthy. */
  synced(hash: string): Promise<unknown>;
  /** Deletes the object that owns the workload, and waits for its finalizer. */
  remove(): Promise<unknown>;
}

/** Checks a sync from a Git server in the cluster to `target`, a second commit, a drift and a deletion. */
export async function checkGitOps(cluster: Cluster, tool: GitOpsTool, target = cluster): Promise<void> {
  const objects = async (): Promise<readonly string[]> => {
    const names = await target.kubectl('get', '--namespace=web', 'deployments,configmaps', '--output=name');
    return names.split('\n').filter((name) => name !== '' && name !== 'configmap/kube-root-ca.crt');
  };
  const greets = (greeting: string): Promise<boolean> =>
    eventually(`a pod with GREETING=${greeting}`, async () => {
      const output = await target.kubectl('exec', '--namespace=web', 'deployment/web', '--', 'env');
      return output.includes(`GREETING=${greeting}\n`);
    });

  step('Start a Git server');
  await cluster.apply(gitServer);
  await cluster.waitFor('default', 'condition=Ready', 'pod/git');
  await target.kubectl('create', 'namespace', 'web');

  step('Sync the first commit');
  const first = await commit(cluster, deployment('hello'), configMap);
  await cluster.apply(tool.manifests);
  await tool.synced(first);
  assert.deepEqual(await objects(), ['deployment.apps/web', 'configmap/obsolete']);
  await greets('hello');

  step('Sync a commit that changes one object and removes another');
  await tool.synced(await commit(cluster, deployment('goodbye')));
  await target.waitFor('web', 'delete', 'configmap/obsolete');
  await greets('goodbye');

  step('Revert a drift');
  await target.kubectl('scale', '--namespace=web', 'deployment/web', '--replicas=0');
  await target.waitFor('web', 'jsonpath={.spec.replicas}=1', 'deployment/web');
  await greets('goodbye');

  step('Delete the application');
  await tool.remove();
  await target.waitFor('web', 'delete', 'deployment/web');
  assert.deepEqual(await objects(), []);
}
