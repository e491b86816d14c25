import { editDistance } from '../../../base/edit-distance.ts';
import { codeList } from '../rules/problem.ts';
import { commandOf, type Failure, type Join } from './failure.ts';
import { mountAt, mountsOf } from './mounts.ts';

function fileProblem(path: string, { view }: Failure): string {
  const mount = mountAt(view, path);
  const hostPath = mount?.volume.hostPath?.path;
  if (mount !== undefined && hostPath !== undefined) {
    return `That is \`${hostPath}${path.slice(mount.root.length)}\` on the node, where the file is missing or empty.`;
  }
  const roots = mountsOf(view).map(({ root }) => root);
  const nearest = roots.sort((a, b) => editDistance(a, path) - editDistance(b, path)).slice(0, 1);
  return `No hostPath is mounted there.${nearest.length === 0 ? '' : ` The most similar mount is ${codeList(nearest)}.`}`;
}

/** A static pod has no ServiceAccount, ConfigMap or Secret, so its files come from its node. */
export const staticPodCause: Join = ({ line, paths }, failure) => {
  const { pod, nodeName } = failure.view.pod;
  if (pod.metadata.annotations?.['kubernetes.io/config.source'] !== 'file') return undefined;
  const manifest = `its manifest on node \`${nodeName}\`, usually in \`/etc/kubernetes/manifests\``;
  if (/in-?cluster config|kubernetes\.io\/serviceaccount/i.test(line)) {
    return {
      details: `A static pod has no ServiceAccount. Give it a kubeconfig from a hostPath in ${manifest}.`,
      mayBeIntended: true,
    };
  }
  if (!/no such file|ENOENT|is a directory|EISDIR|is empty/i.test(line)) return undefined;
  for (const path of paths) {
    const flag = commandOf(failure).find((word) => word.endsWith(`=${path}`));
    if (flag === undefined) continue;
    const advice = `This is a static pod, so correct the flag or the volume in ${manifest}.`;
    return { details: `It cannot read the file of \`${flag}\`. ${fileProblem(path, failure)} ${advice}` };
  }
  return undefined;
};
