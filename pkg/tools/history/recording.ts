import { CodedError } from '../../base/errors.ts';
import { isJsonObject } from '../../base/json.ts';
import type { Step } from '../../base/tracing/step.ts';
import type { ApiObject } from '../../client/resource.ts';
import { partsOf, type ObjectId } from './change.ts';
import type { History } from './history.ts';
import { diffJson, applyJsonDiff, type JsonDiff } from './json-diff.ts';
import type { KnownSecrets } from './secret-values.ts';
import type { Steps } from './steps.ts';
import { ValueMask } from './value-mask.ts';

const format = 'coxswain recording';

/** Increment this when the file changes its layout, and convert the earlier one in its reader. */
const formatVersion = 1;

/** What the recorder could not see. */
export interface Coverage {
  /** Time ranges in which changes may have been missed. */
  readonly gaps: readonly (readonly [number, number])[];
  /** True if the server had compacted the changes before the first one. */
  readonly isCompacted: boolean;
  /** The resources that the user could not list. */
  readonly forbidden: readonly string[];
  /** Set if only this namespace was loaded. */
  readonly namespace?: string | undefined;
}

export interface RecordingTitle {
  /** A title such as the name of a test. May be empty. */
  readonly title: string;
  /** The end of the recording, on the API server's clock. */
  readonly savedAt: number;
  /** Absent if nothing is known to be missing. */
  readonly coverage?: Coverage | undefined;
}

/**
 * One change. The diff is relative to the previous version of the object, or null for a deletion. The user and agent
 * are present if the server reported them.
 */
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
  /** All objects at the start of the recording. */
  readonly start: readonly (readonly [ObjectId, ApiObject])[];
  readonly changes: readonly ChangeRow[];
  readonly steps: readonly Step[];
}

/** Secrets are not watched. This check keeps them out of shared files even if that changes. */
const isSecret = (id: ObjectId): boolean => partsOf(id).resource === 'secrets';

function createMask(history: History, secrets: KnownSecrets | undefined): ValueMask {
  const versions = [...history.stateAfter(0), ...history.changes.map(({ id, after }) => [id, after] as const)];
  const firstRevision = history.changes[0]?.revision ?? Infinity;
  const mask = new ValueMask({
    secrets: secrets?.values,
    // A Secret that was deleted or changed before that revision has left no trace.
    keepsOutput: secrets !== undefined && secrets.sinceRevision <= firstRevision,
    names: new Set(versions.map(([id]) => id)),
  });
  // The variables and arguments must be known before the output that may repeat them.
  for (const [, object] of versions) {
    if (object !== undefined && 'spec' in object && isJsonObject(object.spec)) mask.apply(object.spec);
  }
  return mask;
}

/**
 * Serializes a history as the text of a recording. People share these, so it hides what can be a credential. Without
 * `secrets`, that includes all output of programs.
 */
export function recordingText(history: History, steps: Steps, about: RecordingTitle, secrets?: KnownSecrets): string {
  const mask = createMask(history, secrets);
  const start = [...history.stateAfter(0)]
    .filter(([id]) => !isSecret(id))
    .map(([id, object]) => [id, mask.apply(object)] as const);
  const changes = history.changes
    .filter(({ id }) => !isSecret(id))
    .map(({ revision, at, id, before, after }): ChangeRow => {
      const writer = history.writerOf(revision);
      // Two versions of an object always differ in their resourceVersion.
      const difference = after === undefined ? null : (diffJson(before && mask.apply(before), mask.apply(after)) ?? {});
      const row = [revision, Math.round(at * 1000) / 1000, id, difference] as const;
      return writer === undefined ? row : [...row, writer.user, writer.agent];
    });
  const reuse = steps.all.filter(({ object = '' }) => !isSecret(object));
  const file: RecordingFile = { format, version: formatVersion, ...about, start, changes, steps: reuse };
  return JSON.stringify(file);
}

export class RecordingError extends CodedError<'not-one' | 'newer' | 'damaged'> {
  override readonly name = 'RecordingError';
}

function parsed(text: string): RecordingFile {
  let file: Partial<RecordingFile> | null;
  try {
    file = JSON.parse(text) as Partial<RecordingFile> | null;
  } catch (cause) {
    throw new RecordingError('not-one', 'the file is not a cluster recording', { cause });
  }
  if (file?.format !== format) throw new RecordingError('not-one', 'the file is not a cluster recording');
  if ((file.version ?? 0) > formatVersion)
    throw new RecordingError('newer', `the recording has format version ${file.version}; upgrade Coxswain to open it`);
  return file as RecordingFile;
}

/** Loads a recording into an empty history. Throws RecordingError. */
export function readRecording(text: string, history: History, steps: Steps): RecordingTitle {
  const { title, savedAt, coverage, start, changes, steps: known } = parsed(text);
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
    for (const step of known) steps.add(step);
  } catch (cause) {
    throw new RecordingError('damaged', 'the recording is corrupt', { cause });
  }
  return { title: String(title ?? ''), savedAt: Number(savedAt), ...(coverage && { coverage }) };
}
