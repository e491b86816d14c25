import type { Step } from '../../base/step.ts';
import type { ApiObject } from '../../client/resource.ts';
import { partsOf, type ObjectId } from './change.ts';
import type { History } from './history.ts';
import { diffJson, applyJsonDiff, type JsonDiff } from './json-diff.ts';
import type { Steps } from './steps.ts';

const format = 'coxswain recording';

/** Grows when older pages could not read the file any more. */
const formatVersion = 1;

export interface RecordingTitle {
  /** What it is of, in the words of whoever made it: the name of a test. Empty if nobody said. */
  readonly title: string;
  /** Its last moment, by the server's clock. */
  readonly savedAt: number;
}

/** Revision, time, object, its difference from what it was before, or null for a deletion; then who wrote it, if that was told. */
type ChangeRow = readonly [
  revision: number,
  at: number,
  id: ObjectId,
  difference: JsonDiff | null,
  user?: string,
  agent?: string,
];

interface RecordingFile extends RecordingTitle {
  readonly format: typeof format;
  readonly version: number;
  /** All objects as the recording begins. */
  readonly start: readonly (readonly [ObjectId, ApiObject])[];
  readonly changes: readonly ChangeRow[];
  readonly steps: readonly Step[];
}

/** The page does not ask for Secrets. If it ever does, they stay out of what people send to one another. */
const isSecret = (id: ObjectId): boolean => partsOf(id).resource === 'secrets';

/** What the page knows, as the text of one file. */
export function recordingText(history: History, steps: Steps, { title, savedAt }: RecordingTitle): string {
  const start = [...history.stateAfter(0)].filter(([id]) => !isSecret(id));
  const changes = history.changes
    .filter(({ id }) => !isSecret(id))
    .map(({ revision, at, id, before, after }): ChangeRow => {
      const writer = history.writerOf(revision);
      // The difference of two versions of an object has at least their revisions.
      const difference = after === undefined ? null : (diffJson(before, after) ?? {});
      const row = [revision, Math.round(at * 1000) / 1000, id, difference] as const;
      return writer === undefined ? row : [...row, writer.user, writer.agent];
    });
  const reuse = steps.all.filter(({ object = '' }) => !isSecret(object));
  const file: RecordingFile = { format, version: formatVersion, title, savedAt, start, changes, steps: reuse };
  return JSON.stringify(file);
}

export class RecordingError extends Error {
  override readonly name = 'RecordingError';
  readonly code: 'not-one' | 'newer' | 'damaged';
  constructor(code: RecordingError['code'], message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

function parsed(text: string): RecordingFile {
  let file: Partial<RecordingFile> | null;
  try {
    file = JSON.parse(text) as Partial<RecordingFile> | null;
  } catch (cause) {
    throw new RecordingError('not-one', 'this file is no recording of a cluster', { cause });
  }
  if (file?.format !== format) throw new RecordingError('not-one', 'this file is no recording of a cluster');
  if ((file.version ?? 0) > formatVersion)
    throw new RecordingError('newer', `this recording is of version ${file.version}: a newer page opens it`);
  return file as RecordingFile;
}

/** Fills an empty history and its steps from a file. Throws RecordingError. */
export function readRecording(text: string, history: History, steps: Steps): RecordingTitle {
  const { title, savedAt, start, changes, steps: told } = parsed(text);
  try {
    history.addInitial(start);
    const latest = new Map<ObjectId, unknown>(start);
    for (const [revision, at, id, difference, user, agent] of changes) {
      const after = difference === null ? undefined : (applyJsonDiff(latest.get(id), difference) as ApiObject);
      if (after === undefined) latest.delete(id);
      else latest.set(id, after);
      if (user !== undefined) history.addWriter({ revision, at, user, agent: agent ?? '' });
      history.add({ revision, at, id, ...(after !== undefined && { after }) });
    }
    for (const step of told) steps.add(step);
  } catch (cause) {
    throw new RecordingError('damaged', 'this recording is damaged', { cause });
  }
  return { title: String(title ?? ''), savedAt: Number(savedAt) };
}
