import { useMemo } from 'preact/hooks';
import { ageOf } from '../../../../api/meta/time.ts';
import type { ApiObject } from '../../../../client/resource.ts';
import { conditionsOf, type NestedCondition } from '../../../diagnosis/model/conditions.ts';
import { scopedName } from '../../model/scope.ts';
import { dependentsOf, sectionsOf } from '../../model/object-sections.ts';
import { ObjectLink } from '../object-link.tsx';
import { problemText } from '../problem-card.tsx';
import type { Store } from '../store.ts';
import { highlightYaml } from './highlight-yaml.tsx';

interface ObjectProps {
  readonly store: Store;
  readonly object: ApiObject;
}

const dependentsMax = 100;

function Condition({ store, condition }: { readonly store: Store; readonly condition: NestedCondition }) {
  const { type, status, scope, reason, message, health, isStale, lastTransitionTime = '' } = condition;
  // The default conditions of a CRD have the epoch as their time.
  const age = Date.parse(lastTransitionTime) > 0 && ageOf(lastTransitionTime, store.snapshot().time);
  const stale = isStale && store.t({ en: 'from an earlier generation', ko: '이전 세대의 값' });
  const details = [reason === type ? '' : reason, message].filter(Boolean).join(': ');
  return (
    <li data-health={health}>
      <b>
        {type}: {status}
      </b>{' '}
      <small>{[scope, age, stale].filter(Boolean).join(' · ')}</small>
      {details !== '' && <p>{details}</p>}
    </li>
  );
}

/** Lists the conditions at every depth of the status, failing ones first. */
export function Conditions({ store, object }: ObjectProps) {
  const conditions = useMemo(() => conditionsOf(object), [object]);
  if (conditions.length === 0) return null;
  return (
    <section>
      <h3>{store.t({ en: 'Conditions', ko: '컨디션' })}</h3>
      <ul class="conditions">
        {conditions.map((condition, index) => (
          <Condition key={index} store={store} condition={condition} />
        ))}
      </ul>
    </section>
  );
}

/** Lists the workloads, Services and other objects on the timeline that an object owns, with their problems. */
export function Dependents({ store, object }: ObjectProps) {
  const { diagnosed, problems } = store.snapshot();
  const dependents = useMemo(() => dependentsOf(object, diagnosed), [object, diagnosed]);
  if (dependents.length === 0) return null;
  const more = dependents.length - dependentsMax;
  return (
    <section>
      <h3>{store.t({ en: 'Owns', ko: '소유한 오브젝트' })}</h3>
      <table class="plain-table dependents">
        <tbody>
          {dependents.slice(0, dependentsMax).map(([id, { kind }]) => {
            const problem = problems.find(({ workload }) => workload === id);
            return (
              <tr key={id}>
                <td>
                  <ObjectLink store={store} id={id}>
                    {`${kind}/${scopedName(id, object.metadata.namespace ?? '')}`}
                  </ObjectLink>
                </td>
                <td data-severity={problem?.severity}>{problem && problemText(store, problem)}</td>
              </tr>
            );
          })}
        </tbody>
      </table>
      {more > 0 && <p class="note">{store.t({ en: `and ${more} more`, ko: `외 ${more}개` })}</p>}
    </section>
  );
}

/** Shows the status, the spec and other structured fields of a kind that has no summary of its own. */
export function Sections({ store, object }: ObjectProps) {
  const sections = useMemo(() => sectionsOf(object), [object]);
  return (
    <>
      {sections.map(({ name, yaml, omitted }) => (
        <section key={name}>
          <h3>{name}</h3>
          <pre class="yaml">{highlightYaml(yaml)}</pre>
          {omitted > 0 && (
            <p class="note">
              {store.t({ en: `The YAML tab has ${omitted} more lines.`, ko: `YAML 탭에 ${omitted}줄이 더 있습니다.` })}
            </p>
          )}
        </section>
      ))}
    </>
  );
}
