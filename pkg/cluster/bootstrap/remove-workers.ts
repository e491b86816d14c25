import { untaintControlPlanes } from './control-planes.ts';
import { ClusterError } from '../cluster-error.ts';
import type { ClusterNode } from '../node.ts';
import type { Progress } from '../progress.ts';

/** The claims whose data lies on one machine, as NAMESPACE/NAME a line; $0 is its name. */
const claimsThere = `kubectl get pv -o go-template='{{range .items}}{{$claim := .spec.claimRef}}{{if $claim}}{{with .spec.nodeAffinity}}{{with .required}}{{range .nodeSelectorTerms}}{{range .matchExpressions}}{{range .values}}{{.}} {{$claim.namespace}}/{{$claim.name}}{{"\\n"}}{{end}}{{end}}{{end}}{{end}}{{end}}{{end}}{{end}}' | sed -n "s|^$0 ||p" | sort -u`;

export interface WorkerRemoval {
  readonly control: ClusterNode;
  /** Workers to remove, and how many stay. */
  readonly workers: readonly ClusterNode[];
  readonly left: number;
  /** Switches a machine off and deletes its disk. */
  readonly remove: (node: ClusterNode) => Promise<void>;
  readonly progress: Progress;
}

/**
 * Takes workers out of a running cluster as its administrator would: their pods move to others first. Nothing is lost: a
 * pod that nobody would start again, or a volume whose data lies there, is a reason to stop.
 */
export async function removeWorkers({ control, workers, left, remove, progress }: WorkerRemoval): Promise<void> {
  const kubectl = async (command: readonly string[], node: ClusterNode, fix: string): Promise<string> => {
    const { code, stdout, stderr } = await control.exec(command);
    if (code === 0) return stdout;
    throw new ClusterError('command-failed', `${node.name} stays: ${stderr.trim() || stdout.trim()}`, fix);
  };
  if (workers.length > 0 && left === 0) await untaintControlPlanes(control);
  for (const worker of [...workers].reverse())
    await progress.phase(`${worker.name} drained and removed`, async (detail) => {
      const { name } = worker;
      const claims = (await kubectl(['sh', '-c', claimsThere, name], worker, 'run the command again')).trim();
      if (claims !== '')
        throw new ClusterError(
          'command-failed',
          `${name} stays: it has the data of ${claims.replaceAll('\n', ', ')}`,
          'copy what you need and delete these claims ("kubectl delete pvc"), then run the command again',
        );
      detail('its pods move');
      await kubectl(
        ['kubectl', 'drain', name, '--ignore-daemonsets', '--delete-emptydir-data', '--timeout=120s'],
        worker,
        `mend what the message names, or run "kubectl drain ${name}" with other flags, then the command again; "kubectl uncordon ${name}" lets it have pods again`,
      );
      await remove(worker);
      await kubectl(
        ['kubectl', 'delete', 'node', name, '--ignore-not-found'],
        worker,
        `run "kubectl delete node ${name}"`,
      );
    });
}
