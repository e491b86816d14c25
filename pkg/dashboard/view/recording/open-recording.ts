import { resourceName } from '../../../recording/history/change.ts';
import { History } from '../../../recording/history/history.ts';
import { readRecording } from '../../../recording/history/recording.ts';
import { Steps } from '../../../recording/history/steps.ts';
import { byName } from '../../model/by-name.ts';
import type { Text } from '../../model/language.ts';
import { notConnected } from '../../source/live-cluster.ts';
import { decompressRecording } from '../../../recording/compression.ts';
import { watchedResources } from '../../../recording/watched-resources.ts';
import { preloadEverything } from '../preload.ts';
import type { Store } from '../store.ts';

/** What is wrong with the file that was given last. */
export const failure: { text: Text | undefined } = { text: undefined };

/** More names than these say no more. */
const namesMax = 3;

/** What a recording is of if nobody said: a cluster with these machines. */
function nodesText(history: History): string {
  const nodes = history.stateAfter(history.changes.length).of('nodes');
  const names = Array.from(nodes.values(), ({ metadata }) => metadata.name ?? '').sort(byName);
  const more = names.length - namesMax;
  return `${names.slice(0, namesMax).join(', ')}${more > 0 ? ` +${more}` : ''}`;
}

async function openBytes(store: Store, bytes: Uint8Array<ArrayBuffer>): Promise<void> {
  const [history, steps] = [new History(), new Steps()];
  const { savedAt, title } = readRecording(await decompressRecording(bytes), history, steps);
  const recording = { savedAt, title: title || nodesText(history) };
  // All that it has is there, also what it has none of.
  const connection = { ...notConnected, loaded: new Set(watchedResources.map(resourceName)) };
  store.open({ recording, connection: () => connection, now: () => savedAt }, history, steps);
}

/** Shows a file instead of the cluster. One that cannot be read changes nothing, and the page says why. */
export async function openRecording(store: Store, read: () => Promise<ArrayBuffer>): Promise<void> {
  try {
    await openBytes(store, new Uint8Array(await read()));
    failure.text = undefined;
    // Whoever looks at a file may have no server.
    preloadEverything().catch(() => undefined);
  } catch (err) {
    const { message } = err as Error;
    failure.text = { en: `Cannot open it: ${message}`, ko: `열 수 없습니다: ${message}` };
    store.redraw();
  }
}

/** The file that a link names: `#recording=URL`. Only of the server that the page is from. */
export function linkedRecording(): URL | undefined {
  const given = new URLSearchParams(location.hash.slice(1).split('?').at(-1)).get('recording');
  if (given === null) return undefined;
  const url = new URL(given, location.href);
  return url.origin === location.origin ? url : undefined;
}

export async function fetchRecording(url: URL, token: string | undefined): Promise<ArrayBuffer> {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const answer = await fetch(url, { headers, credentials: 'omit' });
  if (!answer.ok) throw new Error(`${answer.status} ${await answer.text()}`);
  return answer.arrayBuffer();
}

/** A file may be dropped anywhere on the page. */
export function acceptDroppedFiles(store: Store): void {
  addEventListener('dragover', (event) => event.preventDefault());
  addEventListener('drop', (event) => {
    event.preventDefault();
    const file = event.dataTransfer?.files[0];
    if (file !== undefined) void openRecording(store, () => file.arrayBuffer());
  });
}
