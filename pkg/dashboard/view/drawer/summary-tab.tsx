import { ageOf } from '../../../api/meta/time.ts';
import { apiVersionOf, type ApiObject, type Resource } from '../../../client/resource.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import type { Condition } from '../../../generated/types/meta-v1.ts';
import { partsOf, resourceName, type ObjectId } from '../../../history/change.ts';
import { untranslated } from '../../../diagnosis/model/language.ts';
import { servicesFor, type Model } from '../../../diagnosis/model/model.ts';
import { cellText } from '../../model/object-table.ts';
import { lastAppliedAnnotation } from '../../model/object-yaml.ts';
import type { PodView } from '../../../diagnosis/model/pod-view.ts';
import type { Workload } from '../../../diagnosis/model/workloads.ts';
import { historyTable } from '../../source/history-table.ts';
import { viewLabels } from '../labels.ts';
import { ObjectLink } from '../object-link.tsx';
import type { Store } from '../store.ts';
import { Scores } from '../trace/scores.tsx';
import { isWatched } from '../use-resources.ts';
import { Fields, type Field } from './fields.tsx';
import { Containers, PodList } from './pod-sections.tsx';

/** The fields that many kinds have, including custom resources. */
interface CommonObject extends ApiObject {
  readonly type?: unknown;
  readonly data?: unknown;
  readonly spec?: unknown;
  readonly status?: { readonly conditions?: unknown };
}

interface SummaryProps {
  readonly store: Store;
  readonly id: ObjectId;
  readonly object: CommonObject;
  readonly workload: Workload | undefined;
  readonly resources: readonly Resource[];
}

const valueLengthMax = 160;

const shorten = (text: string): string => (text.length > valueLengthMax ? `${text.slice(0, valueLengthMax)}…` : text);

const entriesOf = (value: unknown): readonly [string, unknown][] =>
  typeof value === 'object' && value !== null ? Object.entries(value) : [];

const chips = (map: Readonly<Record<string, string>> = {}) =>
  Object.entries(map)
    .filter(([key]) => key !== lastAppliedAnnotation)
    .map(([key, value]) => <code key={key}>{shorten(`${key}=${value}`)}</code>);

/** The columns of `kubectl get -o wide` for a watched kind, and the top-level fields of any other. */
function kindFields({ store, id, object }: SummaryProps): readonly Field[] {
  const { resource } = partsOf(id);
  if (!isWatched(resource)) {
    const fields = [['type', object.type] as const, ...entriesOf(object.spec), ...entriesOf(object.status)];
    return [
      ...[...new Map(fields)]
        .filter(([key]) => key !== 'conditions')
        .map(([key, value]): Field => [untranslated(key), shorten(cellText(value))]),
      [{ en: 'Keys', ko: '키' }, entriesOf(object.data).map(([key]) => <code key={key}>{key}</code>)],
    ];
  }
  const { columns, rows } = historyTable(resource, new Map([[id, object]]));
  const cells = rows[0]?.cells(store.snapshot().time) ?? [];
  return columns.flatMap(({ name }, index): Field[] => {
    const text = cellText(cells[index]);
    if (name === 'Name' || name === 'Age' || text === '<none>' || text === '<unknown>') return [];
    return [[untranslated(name), name === 'Node' ? <ObjectLink store={store} id={`nodes//${text}`} /> : text]];
  });
}

function ownerLinks({ store, object: { metadata }, resources }: SummaryProps) {
  return (metadata.ownerReferences ?? []).map(({ apiVersion, kind, name, uid }) => {
    const groupOf = (version: string): string => version.slice(0, Math.max(0, version.indexOf('/')));
    const owner = resources.find((one) => one.kind === kind && groupOf(apiVersionOf(one)) === groupOf(apiVersion));
    if (owner === undefined) return <span key={uid}>{`${kind}/${name}`}</span>;
    const id = `${resourceName(owner)}/${owner.namespaced ? metadata.namespace : ''}/${name}`;
    return (
      <ObjectLink key={uid} store={store} id={id}>
        {`${kind}/${name}`}
      </ObjectLink>
    );
  });
}

/** Returns the pods of a controller, the pods on a node, or the pods that a Service selects. */
function relatedPods(model: Model, id: ObjectId, workload: Workload | undefined): readonly PodView[] {
  const { resource, name } = partsOf(id);
  if (resource === 'nodes') return model.workloads.flatMap(({ pods }) => pods.filter((pod) => pod.nodeName === name));
  const service = model.services.filter((one) => one.id === id);
  if (service.length === 0) return resource === 'pods' ? [] : (workload?.pods ?? []);
  return model.workloads.flatMap((one) =>
    one.pods.filter(({ pod }) => servicesFor({ ...one, labels: pod.metadata.labels ?? {} }, service).length > 0),
  );
}

function Conditions({ store, object }: Pick<SummaryProps, 'store' | 'object'>) {
  const list = object.status?.conditions;
  // A custom resource may have any value here.
  const conditions = (Array.isArray(list) ? list : []).filter(Boolean) as readonly Partial<Condition>[];
  if (conditions.length === 0) return null;
  return (
    <section>
      <h3>{store.t({ en: 'Conditions', ko: '컨디션' })}</h3>
      <table class="plain-table">
        <tbody>
          {conditions.map(({ type, status, reason, message }, index) => (
            <tr key={index}>
              <th scope="row">{cellText(type)}</th>
              <td>{cellText(status)}</td>
              <td class="wrap">{[reason, message].filter(Boolean).map(cellText).join(': ')}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

export function SummaryTab(props: SummaryProps) {
  const { store, id, object, workload } = props;
  const { model, problems, time } = store.snapshot();
  const { creationTimestamp, deletionTimestamp, labels, annotations, finalizers = [] } = object.metadata;
  const { resource } = partsOf(id);
  const selected = workload && { ...workload, labels: workload.pods[0]?.pod.metadata.labels ?? workload.labels };
  const services = selected === undefined ? [] : servicesFor(selected, model.services);
  const outcome = resource === 'pods' ? store.steps.schedulingOutcomeOf(id, time) : undefined;
  const routing = (
    <button class="link" onClick={() => store.update({ view: 'routing', service: id, object: undefined })}>
      {store.t({ en: 'Follow a request', ko: '요청 경로 보기' })}
    </button>
  );
  const fields: readonly Field[] = [
    ...kindFields(props),
    [{ en: 'Age', ko: '경과 시간' }, creationTimestamp && `${ageOf(creationTimestamp, time)} (${creationTimestamp})`],
    [untranslated('deletionTimestamp'), deletionTimestamp],
    [{ en: 'Controlled by', ko: '소유자' }, ownerLinks(props)],
    [
      { en: 'Services', ko: '서비스' },
      services.map((service) => <ObjectLink key={service.id} store={store} id={service.id} />),
    ],
    [viewLabels.routing, resource === 'services' && routing],
    [{ en: 'Labels', ko: '레이블' }, chips(labels)],
    [{ en: 'Annotations', ko: '어노테이션' }, chips(annotations)],
    [{ en: 'Finalizers', ko: '파이널라이저' }, finalizers.map((name) => <code key={name}>{name}</code>)],
  ];
  return (
    <>
      {problems
        .filter((problem) => problem.workload === id || problem.pod === id)
        .map(({ key, sentence }) => (
          <button
            key={key}
            class="problem-card"
            onClick={() => store.update({ view: 'problems', problem: key, object: undefined })}
          >
            {store.t(sentence)}
          </button>
        ))}
      <Fields store={store} fields={fields} />
      {resource === 'pods' && <Containers store={store} pod={object as Pod} />}
      <PodList store={store} pods={relatedPods(model, id, workload)} />
      <Conditions store={store} object={object} />
      {outcome && Object.keys(outcome.scores).length > 1 && (
        <section>
          <h3>{store.t({ en: 'Scheduler scores', ko: '스케줄러 점수' })}</h3>
          <Scores verdict={outcome} />
        </section>
      )}
    </>
  );
}
