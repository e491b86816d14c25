import type { ComponentChildren } from 'preact';
import type { Step } from '../../../../base/tracing/step.ts';
import { changedFields, type ChangedField } from '../../model/changed-fields.ts';
import type { Span } from '../../model/trace-spans.ts';
import { formatTime, formatDuration } from '../format-time.ts';
import { Icon } from '../icon.tsx';
import type { Store } from '../store.ts';
import { richText } from '../rich-text.tsx';
import type { SpansProps } from './spans-props.ts';
import { Scores } from './scores.tsx';
import { phaseLabel } from './phase-labels.ts';
import { actionOf, lineOf, timeOf } from './span-labels.ts';
import { SourceLink } from './source-link.tsx';

const fieldsMax = 10;
const charactersMax = 90;

const brief = (text: string): string => (text.length > charactersMax ? `${text.slice(0, charactersMax - 1)}…` : text);

function Fields({ store, fields }: { readonly store: Store; readonly fields: readonly ChangedField[] }) {
  const more = fields.length - fieldsMax;
  return (
    <div class="diff">
      {fields.slice(0, fieldsMax).map(({ path, before, after }) => (
        <div key={path}>
          <span>{path}</span>
          <code>
            {before !== undefined && <del>{brief(before)}</del>}
            {after !== undefined && <ins>{brief(after)}</ins>}
          </code>
        </div>
      ))}
      {more > 0 && <small>{store.t({ en: `and ${more} more fields`, ko: `그 밖에 필드 ${more}개` })}</small>}
    </div>
  );
}

/** Shows the phases of one step as a waterfall. */
function Parts({ store, step }: { readonly store: Store; readonly step: Step }) {
  let from = 0;
  return (
    <div class="parts">
      {(step.parts ?? []).map(({ name, tookMs, says: detail = '' }, i) => {
        const start = from;
        from += tookMs;
        const share = (ms: number): string => `${(ms / (step.tookMs || 1)) * 100}%`;
        return (
          <div key={i}>
            <span title={name}>{store.t(phaseLabel(name))}</span>
            <em title={detail}>{detail}</em>
            <span class="fall">
              <i style={{ left: share(start), width: `max(2px, ${share(tookMs)})` }} />
            </span>
            <small>{store.t(formatDuration(tookMs))}</small>
          </div>
        );
      })}
    </div>
  );
}

function NotReported({ store, span: { change } }: { readonly store: Store; readonly span: Span }) {
  const time = formatTime(change.at, store.history.isExact(change) ? 3 : 0);
  return (
    <>
      <p class="lede">
        {store.t({
          en: 'This component reported no trace data.',
          ko: '이 컴포넌트는 트레이스 데이터를 보고하지 않았습니다.',
        })}
      </p>
      <p>
        {store.t({
          en: `resourceVersion ${change.revision} was stored by ${time}.`,
          ko: `resourceVersion ${change.revision}이 ${time}에 저장되었습니다.`,
        })}
      </p>
    </>
  );
}

function EtcdWait({ store, span: { change, ms = 0 } }: { readonly store: Store; readonly span: Span }) {
  const span = formatDuration(ms);
  return (
    <>
      <p class="lede">
        {store.t({
          en: `The API server waited ${span.en} for etcd to commit the write.`,
          ko: `API 서버가 etcd의 커밋을 ${span.ko} 기다렸습니다.`,
        })}
      </p>
      <p>
        {store.t({
          en: `The new resourceVersion is ${change.revision}.`,
          ko: `새 resourceVersion은 ${change.revision}입니다.`,
        })}
      </p>
    </>
  );
}

function Reaction({ store, span: { author, cause, ms } }: { readonly store: Store; readonly span: Span }) {
  if (cause === undefined || ms === undefined) return null;
  const span = formatDuration(ms);
  if (cause.author.role === author.role && cause.author.name === author.name)
    return (
      <p>
        {store.t({
          en: `Wrote this ${span.en} after its own write of resourceVersion ${cause.revision}.`,
          ko: `resourceVersion ${cause.revision}을 기록한 뒤 ${span.ko} 동안 더 일했습니다.`,
        })}
      </p>
    );
  return (
    <p>
      {store.t({
        en: `Reacted to resourceVersion ${cause.revision} after ${span.en}.`,
        ko: `resourceVersion ${cause.revision}의 watch 이벤트에 ${span.ko} 뒤 반응했습니다.`,
      })}
    </p>
  );
}

function SpanSummary({ store, span }: { readonly store: Store; readonly span: Span }): ComponentChildren {
  const { kind, steps } = span;
  const parts = steps.filter((step) => (step.parts ?? []).length > 0);
  const verdict = steps.find((step) => step.verdict !== undefined)?.verdict;
  if (kind === 'store' && steps.length === 0 && span.isMeasured) return <EtcdWait store={store} span={span} />;
  if ((kind === 'server' || kind === 'store') && steps.length === 0) return <NotReported store={store} span={span} />;
  return (
    <>
      {kind !== 'server' && <p class="lede">{richText(store.t(actionOf(span)))}</p>}
      {kind === 'actor' && <Reaction store={store} span={span} />}
      {parts.map((step, i) => (
        <Parts key={i} store={store} step={step} />
      ))}
      {verdict && <Scores verdict={verdict} />}
    </>
  );
}

/** Shows the selected span: its phases, the fields it changed and its source location. */
export function SpanDetail({ store, spans, index, go }: SpansProps) {
  const span = spans[index];
  if (span === undefined) return null;
  const { before, after } = span.change;
  const time = timeOf(span);
  return (
    <div class="trace-detail">
      <section>
        <h2>
          <span class="no">{`${index + 1} / ${spans.length}`}</span>
          {store.t(lineOf(span))}
          <small>{time && store.t(time)}</small>
        </h2>
        <SpanSummary store={store} span={span} />
      </section>
      <section>
        <h3 class="first">{store.t({ en: 'Changed fields', ko: '변경된 필드' })}</h3>
        <Fields store={store} fields={changedFields(before, after)} />
      </section>
      <section class="src">
        <h3 class="first">{store.t({ en: 'Source code', ko: '소스 코드' })}</h3>
        <SourceLink store={store} steps={span.steps} />
        <div class="pager">
          <button
            aria-label={store.t({ en: 'Previous span', ko: '이전 스팬' })}
            disabled={index === 0}
            onClick={() => go(index - 1)}
          >
            <Icon name="back" />
          </button>
          <button
            aria-label={store.t({ en: 'Next span', ko: '다음 스팬' })}
            disabled={index === spans.length - 1}
            onClick={() => go(index + 1)}
          >
            <Icon name="forward" />
          </button>
        </div>
      </section>
    </div>
  );
}
