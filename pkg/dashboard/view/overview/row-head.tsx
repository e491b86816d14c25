import type { Text } from '../../model/language.ts';
import type { ServiceView } from '../../model/model.ts';
import type { Row } from '../../model/overview-grid.ts';
import type { Problem } from '../../model/problems.ts';
import type { Workload } from '../../model/workloads.ts';
import type { Store } from '../store.ts';
import { stateLabels } from './state-labels.ts';

const readyText = (ready: number, wanted: number): Text => ({
  en: `${ready} of ${wanted} ready`,
  ko: `${wanted}개 중 ${ready}개 준비됨`,
});

/** Of pods that are to end, and have, none is ready, and nothing is wrong. */
function countText({ pods, ready, wanted }: Workload): Text {
  if (pods.length > 0 && pods.every(({ state }) => state === 'done')) return stateLabels.done;
  return pods.length === 0 && wanted === 0 ? { en: 'no pods', ko: '파드 없음' } : readyText(ready, wanted);
}

const leadsText = (pods: number): Text => ({
  en: pods === 1 ? 'leads to 1 pod' : `leads to ${pods} pods`,
  ko: `파드 ${pods}개로 연결`,
});

export function ProblemLink({ store, problem }: { readonly store: Store; readonly problem: Problem }) {
  return (
    <button class="whylink" onClick={() => store.update({ view: 'problems', problem: problem.key })}>
      {store.t(problem.sentence)}
    </button>
  );
}

interface WorkloadHeadProps {
  readonly store: Store;
  readonly workload: Workload;
  readonly problem: Problem | undefined;
  readonly services: readonly ServiceView[];
}

export function WorkloadHead({ store, workload, problem, services }: WorkloadHeadProps) {
  const { kind, name, namespace, versions } = workload;
  const several = versions.length > 1;
  return (
    <div class="head" role="rowheader">
      <div class="title">
        <b title={kind}>{name}</b>
        <span class="count">{store.t(countText(workload))}</span>
      </div>
      {namespace !== 'default' && <small class="ns">{namespace}</small>}
      <div class="sub">
        {versions.map(({ number, images }) => (
          <span key={number} class="ver">
            {several && <i>{number}</i>}
            {images.join(', ')}
          </span>
        ))}
      </div>
      {services.map(({ id, service, addresses }) => (
        <button key={id} class="svc" title="Service" onClick={() => store.update({ view: 'routing', service: id })}>
          <span>
            {service.metadata.name}:{service.spec?.ports?.[0]?.port}
          </span>
          {store.t(leadsText(addresses.length))}
        </button>
      ))}
      {problem && <ProblemLink store={store} problem={problem} />}
    </div>
  );
}

export function NamespaceHead({ store, row }: { readonly store: Store; readonly row: Row }) {
  const { workloads, problem, key } = row;
  const sum = (part: 'ready' | 'wanted'): number => workloads.reduce((total, workload) => total + workload[part], 0);
  const open = (): void => store.update({ expanded: [...store.state.expanded, key] });
  return (
    <div class="head" role="rowheader">
      <button class="title" onClick={open} title={store.t({ en: 'Show each workload', ko: '워크로드를 따로 보기' })}>
        <b>{workloads[0]?.namespace}</b>
        <span class="count">{store.t(readyText(sum('ready'), sum('wanted')))}</span>
      </button>
      {problem ? (
        <ProblemLink store={store} problem={problem} />
      ) : (
        <div class="sub">{store.t({ en: `${workloads.length} workloads`, ko: `워크로드 ${workloads.length}개` })}</div>
      )}
    </div>
  );
}
