import { recordingText } from '../../../history/recording.ts';
import { compressRecording } from '../../../recording/compression.ts';
import { readSecrets } from '../../../recording/read-history.ts';
import type { Store } from '../store.ts';

/** Returns a name such as `cluster-2026-12-24-120103.json.gz`. */
function fileName(time: number): string {
  const [date = '', clock = ''] = new Date(time).toISOString().split('T');
  return `cluster-${date}-${clock.slice(0, 8).replaceAll(':', '')}.json.gz`;
}

/** Downloads the loaded history as a recording. */
export async function saveRecording(store: Store): Promise<void> {
  const { lostSince, gaps, isCompacted, hasHistory, hasEvents, forbidden, namespace } = store.source.connection();
  const savedAt = lostSince ?? store.source.now();
  const coverage = {
    gaps,
    isCompacted: isCompacted || !hasHistory,
    forbidden: [...forbidden, ...(hasEvents ? [] : ['events'])],
    namespace,
  };
  const title = store.source.recording?.title ?? '';
  const { history, steps, source } = store;
  const secrets = source.transport && (await readSecrets(source.transport));
  const bytes = await compressRecording(recordingText(history, steps, { title, savedAt, coverage }, secrets));
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([bytes as Uint8Array<ArrayBuffer>], { type: 'application/gzip' }));
  link.download = fileName(savedAt);
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
