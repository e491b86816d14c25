import type { ComponentChildren } from 'preact';
import type { Step } from '../../../base/step.ts';
import { changedFields, type ChangedField } from '../../model/changed-fields.ts';
import type { Stop } from '../../model/trace-spans.ts';
import { clockText, spanText } from '../format-time.ts';
import { Icon } from '../icon.tsx';
import type { Page } from '../store.ts';
import { rich } from '../rich-text.tsx';
import type { StopsProps } from './spans-props.ts';
import { Scores } from './scores.tsx';
import { stageWords } from './phase-labels.ts';
import { deedOf, lineOf, timeOf } from './span-labels.ts';
import { SourceLink } from './source-link.tsx';

const fieldsMax = 10;
const lettersMax = 90;

const brief = (text: string): string => (text.length > lettersMax ? `${text.slice(0, lettersMax - 1)}…` : text);

function Fields({ page, fields }: { readonly page: Page; readonly fields: readonly ChangedField[] }) {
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
      {more > 0 && <small>{page.say({ en: `and ${more} more fields`, ko: `그 밖에 필드 ${more}개` })}</small>}
    </div>
  );
}

/** The parts of one step under one another, each with its share of the time. */
function Parts({ page, step }: { readonly page: Page; readonly step: Step }) {
  let from = 0;
  return (
    <div class="parts">
      {(step.parts ?? []).map(({ name, tookMs, says = '' }, i) => {
        const start = from;
        from += tookMs;
        const share = (ms: number): string => `${(ms / (step.tookMs || 1)) * 100}%`;
        return (
          <div key={i}>
            <span title={name}>{page.say(stageWords(name))}</span>
            <em title={says}>{says}</em>
            <span class="fall">
              <i style={{ left: share(start), width: `max(2px, ${share(tookMs)})` }} />
            </span>
            <small>{page.say(spanText(tookMs))}</small>
          </div>
        );
      })}
    </div>
  );
}

function Untold({ page, stop: { change } }: { readonly page: Page; readonly stop: Stop }) {
  const time = clockText(change.at, page.history.isExact(change) ? 3 : 0);
  return (
    <>
      <p class="said">
        {page.say({ en: 'This one does not tell its steps.', ko: '이 프로세스는 자기 단계를 알려 주지 않습니다.' })}
      </p>
      <p>
        {page.say({
          en: `What is certain: revision ${change.revision} was there at ${time}.`,
          ko: `확실한 것: 리비전 ${change.revision}이 ${time}에 저장되었습니다.`,
        })}
      </p>
    </>
  );
}

function Waited({ page, stop: { change, ms = 0 } }: { readonly page: Page; readonly stop: Stop }) {
  const span = spanText(ms);
  return (
    <>
      <p class="said">
        {page.say({
          en: `The API server waited ${span.en} until the write was safe.`,
          ko: `API 서버가 기록이 안전해질 때까지 ${span.ko} 기다렸습니다.`,
        })}
      </p>
      <p>{page.say({ en: `It is revision ${change.revision}.`, ko: `리비전 ${change.revision}입니다.` })}</p>
    </>
  );
}

function Reaction({ page, stop: { author, cause, ms } }: { readonly page: Page; readonly stop: Stop }) {
  if (cause === undefined || ms === undefined) return null;
  const span = spanText(ms);
  if (cause.author.role === author.role && cause.author.name === author.name)
    return (
      <p>
        {page.say({
          en: `Had written revision ${cause.revision}, and worked on for ${span.en}.`,
          ko: `리비전 ${cause.revision}을 기록한 뒤 ${span.ko} 동안 더 일했습니다.`,
        })}
      </p>
    );
  return (
    <p>
      {page.say({
        en: `Heard of revision ${cause.revision}, and had acted ${span.en} later.`,
        ko: `리비전 ${cause.revision}의 소식을 듣고 ${span.ko} 뒤에 행동했습니다.`,
      })}
    </p>
  );
}

function Happened({ page, stop }: { readonly page: Page; readonly stop: Stop }): ComponentChildren {
  const { kind, steps } = stop;
  const parts = steps.filter((step) => (step.parts ?? []).length > 0);
  const verdict = steps.find((step) => step.verdict !== undefined)?.verdict;
  if (kind === 'store' && steps.length === 0 && stop.isMeasured) return <Waited page={page} stop={stop} />;
  if ((kind === 'server' || kind === 'store') && steps.length === 0) return <Untold page={page} stop={stop} />;
  return (
    <>
      {kind !== 'server' && <p class="said">{rich(page.say(deedOf(stop)))}</p>}
      {kind === 'actor' && <Reaction page={page} stop={stop} />}
      {parts.map((step, i) => (
        <Parts key={i} page={page} step={step} />
      ))}
      {verdict && <Scores verdict={verdict} />}
    </>
  );
}

/** The selected stop: what it did, what it wrote, and the function that did it. */
export function StopDetail({ page, stops, place, go }: StopsProps) {
  const stop = stops[place];
  if (stop === undefined) return null;
  const { before, after } = stop.change;
  const time = timeOf(stop);
  return (
    <div class="j-detail">
      <section>
        <h2>
          <span class="no">{`${place + 1} / ${stops.length}`}</span>
          {page.say(lineOf(stop))}
          <small>{time && page.say(time)}</small>
        </h2>
        <Happened page={page} stop={stop} />
      </section>
      <section>
        <h3 class="first">{page.say({ en: 'What was written', ko: '기록된 것' })}</h3>
        <Fields page={page} fields={changedFields(before, after)} />
      </section>
      <section class="src">
        <h3 class="first">{page.say({ en: 'The code that did it', ko: '이 일을 한 코드' })}</h3>
        <SourceLink page={page} steps={stop.steps} />
        <div class="pager">
          <button
            aria-label={page.say({ en: 'Previous stop', ko: '이전 정거장' })}
            disabled={place === 0}
            onClick={() => go(place - 1)}
          >
            <Icon name="back" />
          </button>
          <button
            aria-label={page.say({ en: 'Next stop', ko: '다음 정거장' })}
            disabled={place === stops.length - 1}
            onClick={() => go(place + 1)}
          >
            <Icon name="forward" />
          </button>
        </div>
      </section>
    </div>
  );
}
