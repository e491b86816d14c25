import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { cases, manifest } from './cases.ts';
import { sets } from './sets.ts';

const kubectl = (args: readonly string[], input?: string): string =>
  execFileSync('kubectl', args, { encoding: 'utf8', input }).trim();

/** Creates all cases in the current context's cluster, which must be disposable and have two nodes. */
export function applyCases(): void {
  const [open = '', tainted = ''] = kubectl(['get', 'nodes', '--output=name']).split('\n');
  kubectl(['patch', open, '--patch={"spec":{"taints":null}}']);
  kubectl(['label', tainted, 'pool=gpu', '--overwrite']);
  kubectl(['patch', tainted, '--patch={"spec":{"taints":[{"key":"dedicated","value":"gpu","effect":"NoSchedule"}]}}']);
  const { namespaces, objects } = manifest(cases);
  kubectl(['apply', '--filename=-'], JSON.stringify(namespaces));
  // A pod is rejected until its namespace has a default ServiceAccount.
  for (const { name } of cases.filter((one) => one.objects.some(({ kind }) => kind === 'Pod')))
    kubectl(['wait', '--for=create', 'serviceaccount/default', `--namespace=${name}`]);
  kubectl(['apply', '--filename=-'], JSON.stringify(objects));
  for (const { name, deleted } of cases) {
    if (deleted === undefined) continue;
    if (!deleted.startsWith('namespace/'))
      kubectl(['wait', '--for=condition=Ready', 'pods', '--all', '--timeout=10m', `--namespace=${name}`]);
    kubectl(['delete', deleted, '--wait=false', `--namespace=${name}`]);
  }
}

/** Creates the cases of a set. `public-1` includes the manifests in `reported/`. */
export function applySet(set: string): void {
  const { namespaces, objects } = manifest(sets[set] ?? []);
  const apply = (list: object): string => kubectl(['apply', '--filename=-'], JSON.stringify(list));
  const definitions = objects.items.filter(({ kind }) => /Definition|Admission|Class|ClusterRole/.test(String(kind)));
  apply({ ...namespaces, items: [...namespaces.items, ...definitions] });
  kubectl(['wait', '--for=condition=Established', 'customresourcedefinitions', '--all']);
  for (const { name } of (sets[set] ?? []).filter((one) => one.objects.some(({ kind }) => kind === 'Pod')))
    kubectl(['wait', '--for=create', 'serviceaccount/default', `--namespace=${name}`]);
  apply(objects);
  if (set !== 'public-1') return;
  kubectl(['apply', `--filename=${path.join(import.meta.dirname, 'reported')}`]);
  kubectl(['wait', '--for=create', 'pod/db-0', '--namespace=stateful-stuck']);
  kubectl(['set', 'image', 'statefulset/db', 'app=nginx', '--namespace=stateful-stuck']);
}
