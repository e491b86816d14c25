import type { ComponentChildren } from 'preact';
import type { Step } from '../../../base/step.ts';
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
const lettersMax = 90;

const brief = (text: string): string => (text.length > lettersMax ? `${text.slice(0, lettersMax - 1)}…` : text);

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

/** The parts of one step under one another, each with its share of the time. */
function Parts({ store, step }: { readonly store: Store; readonly step: Step }) {
  let from = 0;
  return (
    <div class="parts">
      {(step.parts ?? []).map(({ name, tookMs, says = '' }, i) => {
        const start = from;
        from += tookMs;
        const share = (ms: number): string => `${(ms / (step.tookMs || 1)) * 100}%`;
        return (
          <div key={i}>
            <span title={name}>{store.t(phaseLabel(name))}</span>
            <em title={says}>{says}</em>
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

function Untold({ store, span: { change } }: { readonly store: Store; readonly span: Span }) {
  const time = formatTime(change.at, store.history.isExact(change) ? 3 : 0);
  return (
    <>
      <p class="said">
        {store.t({ en: 'This one does not tell its steps.', ko: '이 프로세스는 자기 단계를 알려 주지 않습니다.' })}
      </p>
      <p>
        {store.t({
          en: `What is certain: revision ${change.revision} was there at ${time}.`,
          ko: `확실한 것: 리비전 ${change.revision}이 ${time}에 저장되었습니다.`,
        })}
      </p>
    </>
  );
}

function Waited({ store, span: { change, ms = 0 } }: { readonly store: Store; readonly span: Span }) {
  const span = formatDuration(ms);
  return (
    <>
      <p class="said">
        {store.t({
          en: `The API server waited ${span.en} until the write was safe.`,
          ko: `API 서버가 기록이 안전해질 때까지 ${span.ko} 기다렸습니다.`,
        })}
      </p>
      <p>{store.t({ en: `It is revision ${change.revision}.`, ko: `리비전 ${change.revision}입니다.` })}</p>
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
          en: `Had written revision ${cause.revision}, and worked on for ${span.en}.`,
          ko: `리비전 ${cause.revision}을 기록한 뒤 ${span.ko} 동안 더 일했습니다.`,
        })}
      </p>
    );
  return (
    <p>
      {store.t({
        en: `Heard of revision ${cause.revision}, and had acted ${span.en} later.`,
        ko: `리비전 ${cause.revision}의 소식을 듣고 ${span.ko} 뒤에 행동했습니다.`,
      })}
    </p>
  );
}

function Happened({ store, span }: { readonly store: Store; readonly span: Span }): ComponentChildren {
  const { kind, steps } = span;
  const parts = steps.filter((step) => (step.parts ?? []).length > 0);
  const verdict = steps.find((step) => step.verdict !== undefined)?.verdict;
  if (kind === 'store' && steps.length === 0 && span.isMeasured) return <Waited store={store} span={span} />;
  if ((kind === 'server' || kind === 'store') && steps.length === 0) return <Untold store={store} span={span} />;
  return (
    <>
      {kind !== 'server' && <p class="said">{richText(store.t(actionOf(span)))}</p>}
      {kind === 'actor' && <Reaction store={store} span={span} />}
      {parts.map((step, i) => (
        <Parts key={i} store={store} step={step} />
      ))}
      {verdict && <Scores verdict={verdict} />}
    </>
  );
}

/** The selected stop: what it did, what it wrote, and the function that did it. */
export function SpanDetail({ store, spans, place, go }: SpansProps) {
  const span = spans[place];
  if (span === undefined) return null;
  const { before, after } = span.change;
  const time = timeOf(span);
  return (
    <div class="j-detail">
      <section>
        <h2>
          <span class="no">{`${place + 1} / ${spans.length}`}</span>
          {store.t(lineOf(span))}
          <small>{time && store.t(time)}</small>
        </h2>
        <Happened store={store} span={span} />
      </section>
      <section>
        <h3 class="first">{store.t({ en: 'What was written', ko: '기록된 것' })}</h3>
        <Fields store={store} fields={changedFields(before, after)} />
      </section>
      <section class="src">
        <h3 class="first">{store.t({ en: 'The code that did it', ko: '이 일을 한 코드' })}</h3>
        <SourceLink store={store} steps={span.steps} />
        <div class="pager">
          <button
            aria-label={store.t({ en: 'Previous stop', ko: '이전 정거장' })}
            disabled={place === 0}
            onClick={() => go(place - 1)}
          >
            <Icon name="back" />
          </button>
          <button
            aria-label={store.t({ en: 'Next stop', ko: '다음 정거장' })}
            disabled={place === spans.length - 1}
            onClick={() => go(place + 1)}
          >
            <Icon name="forward" />
          </button>
        </div>
      </section>
    </div>
  );
}
