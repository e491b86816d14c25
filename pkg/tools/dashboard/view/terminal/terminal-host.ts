import { type Clock, SystemClock } from '../../../../base/clock.ts';
import type { ClusterConnection, TerminalHost } from '../../../playground/terminal/host.ts';
import type { Text } from '../../../diagnosis/model/language.ts';
import { formatTime } from '../format-time.ts';
import { gapText } from '../notices.tsx';
import type { Store } from '../store.ts';
import { openEditor } from './editor-dialog.ts';
import { historyRefusal } from './history-refusal.ts';
import { homeStorage } from './home-storage.ts';
import { openMessageSocket } from './message-socket.ts';

const systemClock = new SystemClock();

const clockAt = (nowMs: () => number): Clock => ({
  nowMs,
  monotonicMs: () => systemClock.monotonicMs(),
  after: (delayMs, callback) => systemClock.after(delayMs, callback),
});

export const isPlayground = (): boolean => document.documentElement.dataset['worker'] !== undefined;

const readOnlyText = (time: number): Text => ({
  en: `The cluster is shown as of ${formatTime(time)} and is read-only.`,
  ko: `${formatTime(time)} 시점의 클러스터는 읽기 전용입니다.`,
});

const backToNow: Text = {
  en: 'Select "Back to now" to change it.',
  ko: '변경하려면 "현재로 돌아가기"를 선택하세요.',
};

/** Connects to the API server, or to the recorded state if the time cursor is in the past. */
async function connect(store: Store): Promise<ClusterConnection> {
  const { time, isNow, revision, model, gap } = store.snapshot();
  const { transport, now } = store.source;
  if (isNow && transport !== undefined)
    return { transport, clock: clockAt(now), openSocket: (...request) => openMessageSocket(transport, ...request) };
  const checkRefusal = historyRefusal(store);
  const { HistoryTransport } = await import('../../source/history-transport.ts');
  return {
    transport: new HistoryTransport(model.cluster, time, revision, checkRefusal),
    clock: clockAt(() => time),
    readOnly: [gap && gapText(gap), readOnlyText(time), transport && backToNow]
      .flatMap((text) => (text ? store.t(text) : []))
      .join(' '),
  };
}

export const createTerminalHost = (store: Store): TerminalHost => ({
  clock: clockAt(() => store.source.now()),
  storage: homeStorage(isPlayground()),
  connect: () => connect(store),
  edit: (title, text, signal) => openEditor(store, title, text, signal),
  onPortsChange: () => store.redraw(),
});
