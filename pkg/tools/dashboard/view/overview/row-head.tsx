import type { Row } from '../../model/overview-grid.ts';
import { imageChain } from '../../model/pod-marks.ts';
import type { Workload } from '../../../diagnosis/model/workloads.ts';
import { ObjectLink } from '../object-link.tsx';
import { problemText } from '../problem-card.tsx';
import type { Store } from '../store.ts';
import { podStatus } from './pod-status.ts';

/** Completed pods are not ready, so a ready count would make a finished Job look broken. */
const readyText = ({ kind, pods, ready, wanted }: Workload): string =>
  (pods.length > 0 || kind === 'CronJob') && pods.every(({ state }) => state === 'done') ? '–' : `${ready}/${wanted}`;

/** The workload's problem, or the status of a pod that is not ready, or else its images. */
function Status({ store, row: { workload, problem } }: { readonly store: Store; readonly row: Row }) {
  if (problem !== undefined) {
    const text = problemText(store, problem);
    return (
      <button
        class="problem-link"
        data-severity={problem.severity}
        title={text}
        onClick={() => store.update({ view: 'problems', problem: problem.key })}
      >
        <span>{text}</span>
      </button>
    );
  }
  const notReady = workload.pods.find(({ state }) => state !== 'ready');
  const images = imageChain(workload).join(' → ');
  const status = notReady && podStatus(notReady);
  const text = [status === 'Running' ? 'NotReady' : status, images].filter(Boolean).join(' · ');
  return <span title={text}>{text}</span>;
}

export function RowHead({ store, row }: { readonly store: Store; readonly row: Row }) {
  const { workload } = row;
  const { id, kind, name, namespace, pods } = workload;
  // A static pod's workload has no object of its own.
  const target = kind === 'Pod' ? (pods[0]?.id ?? id) : id;
  return (
    <div class="head" role="rowheader">
      <ObjectLink store={store} id={target}>
        {name}
      </ObjectLink>
      <span class="kind">{kind}</span>
      <span class="ns" title={namespace}>
        {namespace}
      </span>
      <span class="count">{readyText(workload)}</span>
      <Status store={store} row={row} />
    </div>
  );
}
