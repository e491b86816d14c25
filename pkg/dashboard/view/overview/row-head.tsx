import type { Text } from '../../model/language.ts';
import type { ServiceSeen } from '../../model/model.ts';
import type { Row } from '../../model/overview-grid.ts';
import type { Trouble } from '../../model/problems.ts';
import type { Workload } from '../../model/workloads.ts';
import type { Page } from '../store.ts';
import { stateWords } from './state-labels.ts';

const readyText = (ready: number, wanted: number): Text => ({
  en: `${ready} of ${wanted} ready`,
  ko: `${wanted}개 중 ${ready}개 준비됨`,
});

/** Of pods that are to end, and have, none is ready, and nothing is wrong. */
function countText({ pods, ready, wanted }: Workload): Text {
  if (pods.length > 0 && pods.every(({ state }) => state === 'done')) return stateWords.done;
  return pods.length === 0 && wanted === 0 ? { en: 'no pods', ko: '파드 없음' } : readyText(ready, wanted);
}

const leadsText = (pods: number): Text => ({
  en: pods === 1 ? 'leads to 1 pod' : `leads to ${pods} pods`,
  ko: `파드 ${pods}개로 연결`,
});

export function WhyLink({ page, trouble }: { readonly page: Page; readonly trouble: Trouble }) {
  return (
    <button class="whylink" onClick={() => page.choose({ view: 'why', trouble: trouble.key })}>
      {page.say(trouble.sentence)}
    </button>
  );
}

interface WorkloadHeadProps {
  readonly page: Page;
  readonly workload: Workload;
  readonly trouble: Trouble | undefined;
  readonly services: readonly ServiceSeen[];
}

export function WorkloadHead({ page, workload, trouble, services }: WorkloadHeadProps) {
  const { kind, name, namespace, versions } = workload;
  const several = versions.length > 1;
  return (
    <div class="head" role="rowheader">
      <div class="title">
        <b title={kind}>{name}</b>
        <span class="count">{page.say(countText(workload))}</span>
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
        <button key={id} class="svc" title="Service" onClick={() => page.choose({ view: 'packet', service: id })}>
          <span>
            {service.metadata.name}:{service.spec?.ports?.[0]?.port}
          </span>
          {page.say(leadsText(addresses.length))}
        </button>
      ))}
      {trouble && <WhyLink page={page} trouble={trouble} />}
    </div>
  );
}

export function NamespaceHead({ page, row }: { readonly page: Page; readonly row: Row }) {
  const { workloads, trouble, key } = row;
  const sum = (part: 'ready' | 'wanted'): number => workloads.reduce((total, workload) => total + workload[part], 0);
  const open = (): void => page.choose({ opened: [...page.choice.opened, key] });
  return (
    <div class="head" role="rowheader">
      <button class="title" onClick={open} title={page.say({ en: 'Show each workload', ko: '워크로드를 따로 보기' })}>
        <b>{workloads[0]?.namespace}</b>
        <span class="count">{page.say(readyText(sum('ready'), sum('wanted')))}</span>
      </button>
      {trouble ? (
        <WhyLink page={page} trouble={trouble} />
      ) : (
        <div class="sub">{page.say({ en: `${workloads.length} workloads`, ko: `워크로드 ${workloads.length}개` })}</div>
      )}
    </div>
  );
}
