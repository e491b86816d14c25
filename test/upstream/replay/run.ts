import { existsSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { parseKubernetesVersion } from '../../../pkg/base/parse-kubernetes-version.ts';
import { SystemRandom } from '../../../pkg/base/random.ts';
import { freePorts } from '../../../pkg/base/testing/free-ports.ts';
import { ControlPlane } from '../../support/control-plane/control-plane.ts';
import { writeCredentials } from '../../support/control-plane/credentials.ts';
import { failureLines } from './failures.ts';
import { differenceClasses, figureLines } from './figures.ts';
import { gate, knownDifferencesIn } from './known-differences.ts';
import { readRecordings, recordedVersion, recordingsOf, writeRecordings, type Recordings } from './recordings.ts';
import { runReplays, type Replayed } from './replays.ts';
import type { ReplayResult } from './results.ts';

const root = path.resolve(process.argv[1] ?? '', '../../../..');
const clock = new SystemClock();
const classesShown = 25;
const linesShown = 100;

const words = (name: string): readonly string[] => (process.env[name] ?? '').split(/\s+/).filter((word) => word !== '');

const say = (line: string): void => {
  process.stdout.write(`${line}\n`);
};

const version = parseKubernetesVersion('KUBERNETES_VERSION', process.env['KUBERNETES_VERSION']) ?? recordedVersion;
/** A directory with upstream's control plane binaries, which then run in place of Coxswain's. */
const upstream = process.env['REPLAY_UPSTREAM'];

/** kubectl prints the name of its executable in some errors, and it had this name in the recordings. */
const recordedKubectlName = 'kubectl-1.36.4';

/** Links the newest available kubectl under the name in the recordings. */
function kubectlIn(dir: string): string | undefined {
  const fetched = path.join(root, '.cache/clients/kubectl');
  const program = process.env['REPLAY_KUBECTL'] || (existsSync(fetched) ? fetched : findProgram('kubectl'));
  if (program === undefined) return undefined;
  const link = path.join(dir, recordedKubectlName);
  symlinkSync(path.resolve(program), link);
  return link;
}

function findProgram(name: string): string | undefined {
  return (process.env['PATH'] ?? '')
    .split(path.delimiter)
    .map((dir) => path.join(dir, name))
    .find((file) => existsSync(file));
}

/** The course's manifests are not part of the repository. */
function courseManifests(): string | undefined {
  const named = process.env['COURSE_MANIFESTS'];
  if (named !== undefined) return path.resolve(named);
  const beside = path.resolve(root, '../shared/course/manifests');
  return existsSync(beside) ? beside : undefined;
}

interface Server {
  readonly usersFile: string;
  readonly kubeconfig: string | undefined;
}

function replayOn({ usersFile, kubeconfig }: Server, recordings: Recordings, dir: string): Promise<Replayed> {
  return runReplays(
    {
      recordings,
      only: process.env['ONLY'],
      usersFile,
      kubeconfig,
      kubectl: kubectlIn(dir),
      manifests: courseManifests(),
      workDir: dir,
      clock,
      random: new SystemRandom(),
    },
    say,
  );
}

async function replayOnOurs(recordings: Recordings, dir: string): Promise<Replayed> {
  const bundle = path.resolve(root, process.env['REPLAY_BUNDLE'] || 'dist/coxswain.cjs');
  if (!existsSync(bundle)) throw new Error(`${bundle} is missing: run \`npm run build\` first`);
  const [api = 0, etcdClient = 0, etcdPeer = 0, controllerManager = 0, scheduler = 0] = await freePorts(5);
  const credentials = await writeCredentials(path.join(dir, 'pki'), `https://127.0.0.1:${api}`, clock.nowMs());
  const controlPlane = new ControlPlane({
    dir,
    credentials,
    bundle,
    clock,
    ports: { api, etcdClient, etcdPeer, controllerManager, scheduler },
    etcdProgram: process.env['REPLAY_ETCD'],
    apiserverFlags: words('REPLAY_APISERVER_FLAGS'),
    ...(upstream === undefined
      ? { sharedFlags: [`--emulated-version=${version}`] }
      : {
          apiserverProgram: path.join(upstream, 'kube-apiserver'),
          programs: {
            'kube-controller-manager': path.join(upstream, 'kube-controller-manager'),
            'kube-scheduler': path.join(upstream, 'kube-scheduler'),
          },
          programFlags: [],
        }),
  });
  try {
    const startMs = clock.monotonicMs();
    await controlPlane.start();
    say(`control plane is ready after ${((clock.monotonicMs() - startMs) / 1000).toFixed(1)} s`);
    const { usersFile, adminKubeconfig: kubeconfig } = credentials;
    const replayed = await replayOn({ usersFile, kubeconfig }, recordings, dir);
    for (const cause of controlPlane.ended()) say(`during the run, ${cause}`);
    return replayed;
  } finally {
    await controlPlane.stop();
  }
}

/**
 * Prints the summary and returns the exit code. With --gate it is 1 when an unlisted step differs or a step listed in
 * known-differences.ts agrees.
 */
function summary(replays: readonly ReplayResult[]): number {
  for (const line of failureLines(replays, Number(process.env['SHOW'] || 0))) say(line);
  const classes = differenceClasses(replays, classesShown);
  if (classes.length > 0) say('\nfirst differences of failed steps, most frequent first');
  for (const { count, text, examples } of classes)
    say(`${String(count).padStart(5)}  ${text}\n       in ${examples.join(', ')}`);
  say('');
  for (const line of figureLines(replays)) say(line);
  const { unexpected, obsolete, passed, known } = gate(replays, knownDifferencesIn(version));
  for (const line of [...unexpected, ...obsolete].slice(0, linesShown)) say(line);
  say(`${passed} steps agree, ${known} differ as listed, ${unexpected.length} differ unexpectedly`);
  return process.argv.includes('--gate') && unexpected.length + obsolete.length > 0 ? 1 : 0;
}

/** Returns 1 if a recording has missing responses. */
function record(folder: string, { replays, answered }: Replayed): number {
  writeRecordings(folder, answered);
  const all = replays.flatMap(({ results }) => results).length;
  const written = answered.scenarios.length + answered.transcripts.length + Object.keys(answered.verdicts).length;
  say(`recorded the responses of ${written} of ${all} scenarios in ${folder}`);
  return written === all ? 0 : 1;
}

async function main(): Promise<number> {
  const keep = process.env['KEEP'] !== undefined;
  const dir = mkdtempSync(path.join(tmpdir(), 'coxswain-replay-'));
  const clear = (): void => {
    if (keep) say(`logs, responses and credentials are kept in ${dir}`);
    else rmSync(dir, { recursive: true, force: true });
  };
  for (const name of ['SIGINT', 'SIGTERM'] as const)
    process.once(name, () => {
      clear();
      process.kill(process.pid, name);
    });
  try {
    const folders = words('REPLAY_DIRS').map((folder) => path.resolve(folder));
    const recordings =
      folders.length > 0
        ? readRecordings(folders)
        : recordingsOf(path.join(root, 'test/upstream/recorded/conversations'), version);
    const usersFile = process.env['REPLAY_SERVER'];
    const replayed =
      usersFile === undefined
        ? await replayOnOurs(recordings, dir)
        : await replayOn({ usersFile, kubeconfig: process.env['REPLAY_KUBECONFIG'] }, recordings, dir);
    const { replays } = replayed;
    if (replays.every(({ results }) => results.length === 0))
      throw new Error('nothing was replayed: no recording matches');
    if (keep)
      for (const { mode, results } of replays)
        writeFileSync(path.join(dir, `${mode}.json`), JSON.stringify({ results }, null, 1));
    const folder = process.env['REPLAY_RECORD'];
    return folder === undefined ? summary(replays) : record(path.resolve(folder), replayed);
  } catch (err) {
    say(errorMessage(err));
    return 2;
  } finally {
    clear();
  }
}

void main().then((code) => {
  process.exitCode = code;
});
