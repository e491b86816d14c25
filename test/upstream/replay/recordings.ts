import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { isAtLeast, type KubernetesVersion } from '../../../pkg/base/kubernetes-version.ts';
import { escapeRegExp } from './placeholders.ts';
import type { Answer, Command, Output, Scenario, Step, Transcript, Verdicts } from './recording.ts';

export interface Recordings {
  readonly scenarios: readonly Scenario[];
  readonly transcripts: readonly Transcript[];
  readonly verdicts: Verdicts;
}

/**
 * Reads directories with `scenarios/*.json`, `kubectl/*.json` and `course-verdicts.json`, plain or packed as in
 * test/upstream/recorded/conversations. Throws if a directory has none of them.
 */
export function readRecordings(folders: readonly string[]): Recordings {
  const all = folders.map((folder) => {
    const found = readFolder(folder);
    if (found === undefined) throw new Error(`there are no recordings in ${folder}`);
    return found;
  });
  return {
    scenarios: all.flatMap(({ scenarios }) => scenarios),
    transcripts: all.flatMap(({ transcripts }) => transcripts),
    verdicts: Object.assign({}, ...all.map(({ verdicts }) => verdicts)) as Verdicts,
  };
}

/** The version of the control plane that gave the recorded responses. */
export const recordedVersion: KubernetesVersion = '1.36';

/** They need a kind that is served from 1.36 on. */
const laterScenarios = ['crud-mutatingadmissionpolicybindings'];

/**
 * Returns the recordings for a version. An older version has only HTTP scenarios, and a subdirectory with those whose
 * responses differ. Throws if it has none.
 */
export function recordingsOf(folder: string, version: KubernetesVersion): Recordings {
  const usual = readRecordings([folder]);
  if (isAtLeast(version, recordedVersion)) return usual;
  const own = new Map(readRecordings([path.join(folder, version)]).scenarios.map((each) => [each.name, each]));
  const scenarios = usual.scenarios.filter(({ name }) => !laterScenarios.includes(name));
  return { scenarios: scenarios.map((each) => own.get(each.name) ?? each), transcripts: [], verdicts: {} };
}

function readFolder(folder: string): Recordings | undefined {
  const scenarios = [...plainIn<Scenario>(folder, 'scenarios'), ...packedIn<Scenario>(folder, 'scenarios')];
  const transcripts = [...plainIn<Transcript>(folder, 'kubectl'), ...packedIn<Transcript>(folder, 'kubectl')];
  const course = courseIn(folder);
  if (scenarios.length + transcripts.length === 0 && course === undefined) return undefined;
  return { scenarios, transcripts, verdicts: course?.verdicts ?? {} };
}

/** The text of a file that may be packed; undefined if there is none. */
function textOf(file: string): string | undefined {
  if (existsSync(file)) return readFileSync(file, 'utf8');
  return existsSync(`${file}.gz`) ? gunzipSync(readFileSync(`${file}.gz`)).toString() : undefined;
}

type Kind = 'scenarios' | 'kubectl';

function plainIn<T>(folder: string, kind: Kind): readonly T[] {
  const files = path.join(folder, kind);
  if (!existsSync(files)) return [];
  return readdirSync(files)
    .filter((name) => name.endsWith('.json'))
    .sort()
    .map((name) => JSON.parse(readFileSync(path.join(files, name), 'utf8')) as T);
}

function packedIn<T>(folder: string, kind: Kind): readonly T[] {
  return (textOf(path.join(folder, `${kind}.jsonl`)) ?? '')
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as T);
}

function courseIn(folder: string): { readonly verdicts: Verdicts } | undefined {
  const text = textOf(path.join(folder, 'course-verdicts.json'));
  return text === undefined ? undefined : (JSON.parse(text) as { readonly verdicts: Verdicts });
}

/** Returns whether a name fits one of the patterns, which are separated by commas; `*` is any text. */
export function isChosen(name: string, patterns: string | undefined): boolean {
  return (
    patterns === undefined ||
    patterns.split(',').some((pattern) => new RegExp(`^${escapeRegExp(pattern).replaceAll('\\*', '.*')}$`).test(name))
  );
}

/** Returns the scenario with these responses as the expected ones, or undefined if a step has none. */
export function recordScenario(scenario: Scenario, answers: ReadonlyMap<Step, Answer>): Scenario | undefined {
  let complete = true;
  const withAnswer = (step: Step): Step => {
    if ('sleepMs' in step) return step;
    const inner = 'watch' in step && step.steps !== undefined ? { steps: step.steps.map(withAnswer) } : {};
    if (step.unchecked === true) return { ...step, ...inner };
    const answer = answers.get(step);
    if (answer === undefined) complete = false;
    const ignore = step.expect?.ignore;
    return { ...step, ...inner, expect: { ...answer, ...(ignore && { ignore }) } };
  };
  const steps = scenario.steps.map(withAnswer);
  return complete ? { ...scenario, steps } : undefined;
}

/** Returns the transcript with these outputs as those of one version of kubectl. */
export function recordTranscript(
  transcript: Transcript,
  answers: ReadonlyMap<Command, Output>,
  version: string,
): Transcript {
  return {
    ...transcript,
    commands: transcript.commands.map((command) => {
      const output = 'sleepMs' in command ? undefined : answers.get(command);
      return output === undefined
        ? command
        : { ...command, expect: { ...(command as Command).expect, [version]: output } };
    }),
  };
}

/**
 * Writes recordings to a directory, replacing those of the same name. It writes plain files if the directory has any,
 * and packed ones otherwise.
 */
export function writeRecordings(folder: string, { scenarios, transcripts, verdicts }: Recordings): void {
  mkdirSync(folder, { recursive: true });
  writeKind(folder, 'scenarios', scenarios);
  writeKind(folder, 'kubectl', transcripts);
  if (Object.keys(verdicts).length === 0) return;
  const course = courseIn(folder);
  const text = `${JSON.stringify({ ...course, verdicts: { ...course?.verdicts, ...verdicts } }, null, 1)}\n`;
  const file = path.join(folder, 'course-verdicts.json');
  if (existsSync(file)) writeFileSync(file, text);
  else writeFileSync(`${file}.gz`, gzipSync(text));
}

function writeKind(folder: string, kind: Kind, recordings: readonly { readonly name: string }[]): void {
  if (recordings.length === 0) return;
  const files = path.join(folder, kind);
  if (existsSync(files)) {
    for (const recording of recordings)
      writeFileSync(path.join(files, `${recording.name}.json`), `${JSON.stringify(recording, null, 1)}\n`);
    return;
  }
  const old = packedIn<{ readonly name: string }>(folder, kind);
  // The last recording of a name wins, and takes the position of the first.
  const byName = new Map([...old, ...recordings].map((recording) => [recording.name, JSON.stringify(recording)]));
  writeFileSync(`${files}.jsonl.gz`, gzipSync([...byName.values()].map((line) => `${line}\n`).join('')));
}
