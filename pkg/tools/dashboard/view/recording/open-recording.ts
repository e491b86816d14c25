import { History } from '../../../history/history.ts';
import { readRecording } from '../../../history/recording.ts';
import { Steps } from '../../../history/steps.ts';
import { byName } from '../../../diagnosis/model/by-name.ts';
import type { Text } from '../../../diagnosis/model/language.ts';
import { connecting } from '../../source/connection.ts';
import { decompressRecording } from '../../../recording/compression.ts';
import { preloadEverything } from '../preload.ts';
import type { Store } from '../store.ts';

/** The error from the last attempt to open a recording. */
export const failure: { text: Text | undefined } = { text: undefined };

/** The maximum number of node names in a title. */
const namesMax = 3;

/** Returns the default title of a recording: the names of its nodes. */
function nodesText(history: History): string {
  const nodes = history.stateAfter(history.changes.length).of('nodes');
  const names = Array.from(nodes.values(), ({ metadata }) => metadata.name ?? '').sort(byName);
  const more = names.length - namesMax;
  return `${names.slice(0, namesMax).join(', ')}${more > 0 ? ` +${more}` : ''}`;
}

async function openBytes(store: Store, bytes: Uint8Array<ArrayBuffer>): Promise<void> {
  const [history, steps] = [new History(), new Steps()];
  const { savedAt, title, coverage } = readRecording(await decompressRecording(bytes), history, steps);
  const recording = { savedAt, title: title || nodesText(history) };
  const connection = {
    ...connecting,
    gaps: coverage?.gaps ?? [],
    isCompacted: coverage?.isCompacted ?? false,
    forbidden: new Set(coverage?.forbidden),
    namespace: coverage?.namespace,
    isReady: true,
    hasEvents: true,
    hasHistory: true,
  };
  store.open({ recording, connection: () => connection, now: () => savedAt }, history, steps);
}

/** Replaces the source with a recording. If the file is invalid, the source is kept and a notice shows the error. */
export async function openRecording(store: Store, read: () => Promise<ArrayBuffer>): Promise<void> {
  try {
    await openBytes(store, new Uint8Array(await read()));
    failure.text = undefined;
    // The user may go offline while viewing a recording.
    preloadEverything().catch(() => undefined);
  } catch (err) {
    const { message } = err as Error;
    failure.text = { en: `Cannot open the recording: ${message}`, ko: `기록을 열 수 없습니다: ${message}` };
    store.redraw();
  }
}

/** Returns the URL in `#recording=URL`, if it has the dashboard's origin. */
export function linkedRecording(): URL | undefined {
  const given = new URLSearchParams(location.hash.slice(1).split('?').at(-1)).get('recording');
  if (given === null) return undefined;
  const url = new URL(given, location.href);
  return url.origin === location.origin ? url : undefined;
}

export async function fetchRecording(url: URL, token: string | undefined): Promise<ArrayBuffer> {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const response = await fetch(url, { headers, credentials: 'omit' });
  if (!response.ok) throw new Error(`${response.status} ${await response.text()}`);
  return response.arrayBuffer();
}

/** Opens a recording that is dropped anywhere in the window. */
export function acceptDroppedFiles(store: Store): void {
  addEventListener('dragover', (event) => event.preventDefault());
  addEventListener('drop', (event) => {
    event.preventDefault();
    const file = event.dataTransfer?.files[0];
    if (file !== undefined) void openRecording(store, () => file.arrayBuffer());
  });
}
