import { useEffect, useRef, useState } from 'preact/hooks';
import type { ApiObject } from '../../../../client/resource.ts';
import type { Pod } from '../../../../generated/types/core-v1.ts';
import { partsOf, resourceName, type ObjectId } from '../../../history/change.ts';
import { isMasked } from '../../../history/value-mask.ts';
import type { Text } from '../../../diagnosis/model/language.ts';
import { objectCommand, shellCommand } from '../../model/object-commands.ts';
import type { Workload } from '../../../diagnosis/model/workloads.ts';
import { CloseButton } from '../close-button.tsx';
import { WorkloadLogs } from '../logs/logs-view.tsx';
import { richText } from '../rich-text.tsx';
import type { Store } from '../store.ts';
import { useResources } from '../use-resources.ts';
import { EventsTab } from './events-tab.tsx';
import { HistoryTab } from './history-tab.tsx';
import { SummaryTab } from './summary-tab.tsx';
import { useObject } from './use-object.ts';
import { YamlTab } from './yaml-tab.tsx';

const tabs = [
  ['summary', { en: 'Summary', ko: '요약' }],
  ['yaml', { en: 'YAML', ko: 'YAML' }],
  ['events', { en: 'Events', ko: '이벤트' }],
  ['logs', { en: 'Logs', ko: '로그' }],
  ['history', { en: 'History', ko: '변경 이력' }],
] as const;

const maskedNote: Text = {
  en: 'The recording hides values that can be credentials behind placeholders such as `***1`.',
  ko: '기록은 자격 증명일 수 있는 값을 `***1` 같은 자리 표시자로 가립니다.',
};

type TabName = (typeof tabs)[number][0];

/** Returns an object's pods as a workload: a pod itself, or the pods that a controller owns. */
function workloadOf(workloads: readonly Workload[], id: ObjectId, object: ApiObject | undefined): Workload | undefined {
  for (const workload of workloads) {
    if (workload.id === id) return workload;
    const pods = workload.pods.filter((pod) => pod.id === id || pod.owner === object?.metadata.uid);
    if (pods.length > 0) return { ...workload, id, pods, labels: {} };
  }
  return undefined;
}

/** Returns the container that kubectl would pick, or another one if that is not running. */
function runningContainer({ metadata, spec, status }: Pod): string | undefined {
  const names = [
    metadata.annotations?.['kubectl.kubernetes.io/default-container'],
    ...spec.containers.map(({ name }) => name),
  ];
  return names.find((name) => status?.containerStatuses?.some((one) => one.name === name && one.state?.running));
}

interface ActionsProps {
  readonly store: Store;
  readonly id: ObjectId;
  readonly workload: Workload | undefined;
}

/** Each action types its command into the terminal, where the user confirms it with Enter. */
function Actions({ store, id, workload }: ActionsProps) {
  const target = workload?.pods.find(({ pod }) => runningContainer(pod) !== undefined);
  const shell = target && shellCommand(target.id, runningContainer(target.pod) ?? '');
  const actions: readonly (readonly [Text, string | undefined])[] = [
    ...(workload === undefined ? [] : [[{ en: 'Shell', ko: '셸' }, shell] as const]),
    [{ en: 'Edit', ko: '편집' }, objectCommand('edit', id)],
    [{ en: 'Delete', ko: '삭제' }, objectCommand('delete', id)],
  ];
  return (
    <div class="actions">
      {actions.map(([label, command]) => (
        <button
          key={label.en}
          class="secondary"
          title={command}
          disabled={command === undefined}
          onClick={() => store.update({ terminal: true, typed: command })}
        >
          {store.t(label)}
        </button>
      ))}
    </div>
  );
}

interface ContentProps {
  readonly store: Store;
  readonly id: ObjectId;
  readonly tab: TabName;
  readonly setTab: (tab: TabName) => void;
}

function Content({ store, id, tab: wanted, setTab }: ContentProps) {
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => heading.current?.focus(), []);
  const resources = useResources(store);
  const state = useObject(store, id, resources);
  const { object } = state;
  const { model, isNow, isLoading } = store.snapshot();
  const { resource, namespace, name } = partsOf(id);
  const kind = resources.all.find((one) => resourceName(one) === resource)?.kind ?? resource;
  const workload = isLoading ? undefined : workloadOf(model.workloads, id, object);
  const tab = wanted === 'logs' && workload === undefined ? 'summary' : wanted;
  const body = () => {
    if (tab === 'history') return <HistoryTab store={store} state={state} />;
    if (tab === 'events')
      return (
        <EventsTab
          store={store}
          id={id}
          kind={kind}
          object={object ?? state.changes.at(-1)?.before}
          workload={workload}
        />
      );
    if (object === undefined) return <p class="note">{richText(store.t(state.absence))}</p>;
    if (tab === 'yaml') return <YamlTab store={store} object={object} />;
    if (tab === 'logs' && workload !== undefined) return <WorkloadLogs store={store} workload={workload} />;
    return <SummaryTab store={store} id={id} object={object} workload={workload} resources={resources.all} />;
  };
  return (
    <div class="drawer">
      <header>
        <div>
          <small>{namespace === '' ? kind : `${kind} · ${namespace}`}</small>
          <h2 ref={heading} tabIndex={-1}>
            {name}
          </h2>
        </div>
        {object && isNow && store.source.transport && <Actions store={store} id={id} workload={workload} />}
        <CloseButton store={store} close={() => store.update({ object: undefined })} />
      </header>
      <nav class="tabs" aria-label={name}>
        {tabs
          .filter(([one]) => one !== 'logs' || workload !== undefined)
          .map(([one, label]) => (
            <button key={one} aria-current={one === tab || undefined} onClick={() => setTab(one)}>
              {store.t(label)}
            </button>
          ))}
      </nav>
      <div class={`drawer-body ${tab}-tab`} tabIndex={0} role="region" aria-label={name}>
        {store.source.recording && isMasked(JSON.stringify(object ?? {})) && (
          <p class="note">{richText(store.t(maskedNote))}</p>
        )}
        {body()}
      </div>
    </div>
  );
}

/** Shows any object. The tab stays selected when another object is opened. */
export function ObjectDrawer({ store }: { readonly store: Store }) {
  const [tab, setTab] = useState<TabName>('summary');
  const [opener] = useState(() => document.activeElement);
  // Return the focus to the link that opened the drawer, unless the user has moved it elsewhere.
  useEffect(
    () => () =>
      void requestAnimationFrame(() => {
        if (document.activeElement === document.body && opener instanceof HTMLElement) opener.focus();
      }),
    [],
  );
  const id = store.state.object ?? '';
  return <Content key={id} store={store} id={id} tab={tab} setTab={setTab} />;
}
