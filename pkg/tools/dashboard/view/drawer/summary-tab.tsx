import { ageOf } from '../../../../api/meta/time.ts';
import { apiVersionOf, type ApiObject, type Resource } from '../../../../client/resource.ts';
import type { Pod } from '../../../../generated/types/core-v1.ts';
import { partsOf, resourceName, type ObjectId } from '../../../history/change.ts';
import { untranslated } from '../../../diagnosis/model/language.ts';
import { servicesFor, type Model } from '../../../diagnosis/model/model.ts';
import { cellText } from '../../model/object-table.ts';
import { lastAppliedAnnotation } from '../../model/object-yaml.ts';
import { scalarsOf } from '../../model/object-sections.ts';
import { imagesIn, isOutdated } from '../../model/pod-marks.ts';
import type { Workload } from '../../../diagnosis/model/workloads.ts';
import { historyTable } from '../../source/history-table.ts';
import { viewLabels } from '../labels.ts';
import { ObjectLink } from '../object-link.tsx';
import { ProblemCard } from '../problem-card.tsx';
import type { Store } from '../store.ts';
import { Scores } from '../trace/scores.tsx';
import { isWatched } from '../use-resources.ts';
import { Fields, type Field } from './fields.tsx';
import { Conditions, Dependents, Sections } from './object-sections.tsx';
import { Containers, PodList, type ListedPod } from './pod-sections.tsx';

/** The fields that many kinds have, including custom resources. */
interface CommonObject extends ApiObject {
  readonly data?: unknown;
  readonly binaryData?: unknown;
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

/** The columns of `kubectl get -o wide` for a watched kind, and the top-level values of any other. */
function kindFields({ store, id, object }: SummaryProps): readonly Field[] {
  const { resource } = partsOf(id);
  if (!isWatched(resource)) {
    const keys = [...entriesOf(object.data), ...entriesOf(object.binaryData)];
    return [
      ...scalarsOf(object).map(([key, value]): Field => [untranslated(key), shorten(value)]),
      [{ en: 'Keys', ko: '키' }, keys.map(([key]) => <code key={key}>{key}</code>)],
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
function relatedPods(model: Model, id: ObjectId, workload: Workload | undefined): readonly ListedPod[] {
  const { resource, name } = partsOf(id);
  const listed = (owner: Workload, pods = owner.pods): readonly ListedPod[] =>
    pods.map((pod) => ({ ...pod, isOutdated: isOutdated(owner, pod) }));
  if (resource === 'nodes')
    return model.workloads.flatMap((one) =>
      listed(
        one,
        one.pods.filter((pod) => pod.nodeName === name),
      ),
    );
  const service = model.services.filter((one) => one.id === id);
  if (service.length === 0) return resource === 'pods' || workload === undefined ? [] : listed(workload);
  return model.workloads.flatMap((one) =>
    listed(
      one,
      one.pods.filter(({ pod }) => servicesFor({ ...one, labels: pod.metadata.labels ?? {} }, service).length > 0),
    ),
  );
}

/** The other fields describe the current template, which these pods do not run. */
function outdatedText({ store, id, workload }: SummaryProps): string {
  const outdated = workload?.pods.filter((pod) => isOutdated(workload, pod)) ?? [];
  if (workload === undefined || outdated.length === 0) return '';
  if (partsOf(id).resource === 'pods')
    return store.t({
      en: `This pod is from an earlier template of ${workload.kind} ${workload.name}.`,
      ko: `이 파드는 ${workload.kind} ${workload.name}의 이전 템플릿으로 만들어졌습니다.`,
    });
  const images = [...new Set(outdated.map(({ pod }) => imagesIn(pod.spec)))].join('; ');
  const [count, total] = [outdated.length, workload.pods.length];
  return store.t({
    en: `${count} of ${total} from an earlier template, with ${images}`,
    ko: `${total}개 중 ${count}개가 이전 템플릿 사용: ${images}`,
  });
}

export function SummaryTab(props: SummaryProps) {
  const { store, id, object, workload } = props;
  const { model, problems, time } = store.snapshot();
  const { creationTimestamp, deletionTimestamp, labels, annotations, finalizers = [] } = object.metadata;
  const { resource } = partsOf(id);
  const isGeneric = !isWatched(resource);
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
    [{ en: 'Outdated', ko: '이전 버전' }, outdatedText(props)],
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
        .map((problem) => (
          <ProblemCard key={problem.key} store={store} problem={problem} hasSubject={false} />
        ))}
      {isGeneric && <Conditions store={store} object={object} />}
      <section>
        <Fields store={store} fields={fields} />
      </section>
      {resource === 'pods' && <Containers store={store} pod={object as Pod} />}
      {isGeneric && <Dependents store={store} object={object} />}
      <PodList store={store} pods={relatedPods(model, id, workload)} />
      {isGeneric ? <Sections store={store} object={object} /> : <Conditions store={store} object={object} />}
      {outcome && Object.keys(outcome.scores).length > 1 && (
        <section>
          <h3>{store.t({ en: 'Scheduler scores', ko: '스케줄러 점수' })}</h3>
          <Scores verdict={outcome} />
        </section>
      )}
    </>
  );
}
