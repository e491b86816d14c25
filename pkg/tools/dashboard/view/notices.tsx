import type { Text } from '../../diagnosis/model/language.ts';
import { resourceName } from '../../history/change.ts';
import { watchedResources } from '../../history/watched-resources.ts';
import { headlineOf } from '../model/headline.ts';
import { formatTime } from './format-time.ts';
import { labels } from './labels.ts';
import { richText } from './rich-text.tsx';
import type { Store } from './store.ts';

export function gapText([from, to]: readonly [number, number]): Text {
  const range = `${formatTime(from)} – ${to === Infinity ? '…' : formatTime(to)}`;
  return {
    en: `The state at this time is unknown, because the dashboard was disconnected (${range}).`,
    ko: `연결이 끊겨 있어 이 시점의 상태는 알 수 없습니다(${range}).`,
  };
}

/** Shown instead of a view until the state at the cursor is known. */
export function Loading({ store }: { readonly store: Store }) {
  const { error, lostSince } = store.source.connection();
  const { gap } = store.snapshot();
  if (gap !== undefined) {
    return (
      <div class="placeholder" role="status">
        <p>{store.t(gapText(gap))}</p>
      </div>
    );
  }
  const unreachable = {
    en: 'Cannot reach the API server. Retrying…',
    ko: 'API 서버에 연결할 수 없습니다. 다시 시도하는 중…',
  };
  return (
    <div class="placeholder" role="status" aria-busy="true">
      <p>{error ?? store.t(lostSince === undefined ? labels.loading : unreachable)}</p>
    </div>
  );
}

export function forbiddenText(resources: readonly string[], namespace: string | undefined): Text {
  const names = resources.map((name) => `\`${name.split('.')[0]}\``).join(', ');
  return namespace
    ? {
        en: `Forbidden: you cannot list ${names} in namespace \`${namespace}\`.`,
        ko: `권한 없음: \`${namespace}\` 네임스페이스에서 ${names} 목록을 볼 수 없습니다.`,
      }
    : {
        en: `Forbidden: you cannot list ${names} at the cluster scope.`,
        ko: `권한 없음: 클러스터 범위에서 ${names} 목록을 볼 수 없습니다.`,
      };
}

const clusterScoped = new Set(watchedResources.filter(({ namespaced }) => !namespaced).map(resourceName));

/** Returns the namespaced resources that the user cannot list. Without them, the views are incomplete. */
export const missingResources = (store: Store): readonly string[] =>
  [...store.source.connection().forbidden].filter((name) => !clusterScoped.has(name));

/** Summarizes the health at the cursor. Without a connection, the absence of problems is not known. */
export function healthText(store: Store): Text {
  const { workloads, problems, isNow } = store.snapshot();
  if (isNow && problems.length === 0 && store.source.connection().lostSince !== undefined)
    return { en: 'The current state is unknown', ko: '현재 상태를 알 수 없습니다' };
  return headlineOf({ workloads }, problems);
}

/** Reports whether the cursor is before the oldest known revision, for example after following an old link. */
export function isBeforeHistory(store: Store): boolean {
  const { isNow, isLoading, count } = store.snapshot();
  return !isNow && !isLoading && count === 0 && store.source.connection().isCompacted;
}

export const beforeHistoryText: Text = {
  en: 'The history does not reach back to this time.',
  ko: '이 시점의 이력은 없습니다.',
};

export function CompactedNotice({ store }: { readonly store: Store }) {
  if (!isBeforeHistory(store)) return null;
  const oldest = { en: 'This is the oldest known state.', ko: '알려진 가장 오래된 상태를 표시합니다.' };
  return (
    <p class="notice" role="status">
      {store.t(beforeHistoryText)} {store.t(oldest)}
    </p>
  );
}

export function ForbiddenNotice({ store }: { readonly store: Store }) {
  const missing = missingResources(store);
  if (missing.length === 0) return null;
  const { namespace } = store.source.connection();
  const advice = missing.includes('pods')
    ? { en: 'Select a namespace in which you have access.', ko: '권한이 있는 네임스페이스를 선택하세요.' }
    : { en: 'This view may be incomplete.', ko: '이 화면은 완전하지 않을 수 있습니다.' };
  return (
    <p class="notice" role="status">
      {richText(store.t(forbiddenText(missing, namespace)))} {store.t(advice)}
    </p>
  );
}
