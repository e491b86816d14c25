import type { Clock } from '../../../pkg/base/clock.ts';
import type { Random } from '../../../pkg/base/random.ts';
import { ApiConnection } from './api-connection.ts';
import { Conversation } from './conversation.ts';
import { compareVerdict, manifestsIn, verdictOn } from './course.ts';
import { Kubectl } from './kubectl.ts';
import type { Scenario, Transcript, Verdicts } from './recording.ts';
import { isChosen, recordScenario, recordTranscript, type Recordings } from './recordings.ts';
import type { ReplayResult } from './results.ts';
import { playRound, type Print, type Round } from './round.ts';
import { TranscriptRun, type KubectlTarget } from './transcript.ts';

export interface ReplayOptions {
  readonly recordings: Recordings;
  /** Patterns for names of recordings; undefined for all. */
  readonly only: string | undefined;
  /** Names the server and its users: see api-connection.ts. */
  readonly usersFile: string;
  readonly kubectl: string | undefined;
  readonly kubeconfig: string | undefined;
  /** The directory with the course's manifests. */
  readonly manifests: string | undefined;
  readonly workDir: string;
  readonly clock: Clock;
  readonly random: Random;
}

export interface Replayed {
  readonly replays: readonly ReplayResult[];
  /** The recordings with the responses of this run, except for those that ended early. */
  readonly answered: Recordings;
}

/**
 * Replays the HTTP scenarios, kubectl transcripts and course manifests. Skips, with a message, those that cannot run
 * here.
 */
export async function runReplays(options: ReplayOptions, print: Print): Promise<Replayed> {
  const { recordings, only } = options;
  const chosen = <T extends { readonly name: string }>(all: readonly T[]): readonly T[] =>
    all.filter(({ name }) => isChosen(name, only));
  const scenarios = await replayScenarios(chosen(recordings.scenarios), options, print);
  const { kubectl, kubeconfig, manifests } = options;
  if (kubectl === undefined || kubeconfig === undefined) {
    print(
      `no ${kubectl === undefined ? 'kubectl in PATH' : 'kubeconfig'}: transcripts and course verdicts are skipped`,
    );
    return { replays: [scenarios.replay], answered: { scenarios: scenarios.answered, transcripts: [], verdicts: {} } };
  }
  const target = await targetOf(kubectl, kubeconfig, options);
  const transcripts = await replayTranscripts(chosen(recordings.transcripts), target, print);
  const hasVerdicts = Object.keys(recordings.verdicts).length > 0;
  if (hasVerdicts && manifests === undefined)
    print("the course's manifests are not here (COURSE_MANIFESTS): the verdicts on them are skipped");
  const course = await replayCourse(
    hasVerdicts && manifests !== undefined ? chosen(manifestsIn(manifests)) : [],
    recordings.verdicts,
    target,
    print,
  );
  return {
    replays: [scenarios.replay, transcripts.replay, course.replay],
    answered: {
      scenarios: scenarios.answered,
      transcripts: transcripts.answered,
      verdicts: Object.assign({}, ...course.answered) as Verdicts,
    },
  };
}

async function targetOf(
  program: string,
  kubeconfig: string,
  { workDir, clock, random }: ReplayOptions,
): Promise<KubectlTarget> {
  const kubectl = new Kubectl(program, { directory: workDir, kubeconfig, cacheDirectory: workDir }, clock);
  return { program, version: await kubectl.minorVersion(), kubeconfig, workDir, clock, random };
}

async function replayScenarios(
  scenarios: readonly Scenario[],
  { usersFile, clock, random }: ReplayOptions,
  print: Print,
): Promise<Round<Scenario>> {
  const connection = new ApiConnection(usersFile, clock);
  try {
    return await playRound('replay', scenarios, print, async (scenario) => {
      const conversation = new Conversation(scenario, connection, clock, random);
      const result = await conversation.run();
      const answered = result.error === undefined ? recordScenario(scenario, conversation.answers) : undefined;
      return { result, answered };
    });
  } finally {
    connection.close();
  }
}

function replayTranscripts(
  transcripts: readonly Transcript[],
  target: KubectlTarget,
  print: Print,
): Promise<Round<Transcript>> {
  return playRound('kubectl', transcripts, print, async (transcript) => {
    const run = new TranscriptRun(transcript, target);
    const result = await run.run();
    const answered = result.error === undefined ? recordTranscript(transcript, run.answers, target.version) : undefined;
    return { result, answered };
  });
}

function replayCourse(
  manifests: ReturnType<typeof manifestsIn>,
  recorded: Verdicts,
  target: KubectlTarget,
  print: Print,
): Promise<Round<Verdicts>> {
  // All use the namespace "default", and some the same names.
  const alone = manifests.map((manifest) => ({ ...manifest, serial: true }));
  return playRound('course', alone, print, async (manifest) => {
    const { name } = manifest;
    const verdict = await verdictOn(manifest, target);
    return {
      result: compareVerdict(name, recorded[name], verdict, target.version),
      answered: { [name]: { ...recorded[name], [target.version]: verdict } },
    };
  });
}
