import { afterEach, expect, test } from '@jest/globals';
import { spawn, type ChildProcess } from 'node:child_process';
import { startLesson, type StartedLesson } from '../../../pkg/tools/dashboard/lessons/start-lesson.ts';
import { cleanUpLesson } from '../../../pkg/tools/dashboard/lessons/clean-up-lesson.ts';
import type { Kubectl } from '../../../pkg/tools/dashboard/lessons/lesson-kubectl.ts';
import { namespaceOf, type Lesson } from '../../../pkg/tools/dashboard/lessons/lesson.ts';
import { isSolved } from '../../../pkg/tools/dashboard/lessons/testing/is-solved.ts';
import { nodeLessons } from '../../../pkg/tools/dashboard/lessons/topics/nodes.ts';
import { eventually, kubectl, readyNode, readyPods, repository, tryKubectl } from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('destructive');

/** A `make shell` session. It keeps state between inputs, like a learner's shell. */
class Shell {
  readonly #process: ChildProcess;
  #said = '';
  #lines = 0;

  constructor(node: string) {
    this.#process = spawn('make', ['-s', 'shell', `NODE=${node}`], { cwd: repository, stdio: 'pipe' });
    for (const stream of [this.#process.stdout, this.#process.stderr])
      stream?.setEncoding('utf8').on('data', (text: string) => (this.#said += text));
  }

  /** Returns the output and errors of the commands once they have all finished. */
  async type(lines: string): Promise<string> {
    const from = this.#said.length;
    const end = `typed ${++this.#lines}.`;
    // The shell echoes its input, so the marker is quoted there to differ from the output.
    this.#process.stdin?.write(`${lines}\necho typed "${this.#lines}."\n`);
    await eventually(
      `the end of ${lines}`,
      () => Promise.resolve(this.#said.slice(from)),
      (text) => text.includes(end),
    );
    return this.#said.slice(from);
  }

  async close(): Promise<void> {
    const ended = new Promise((resolve) => this.#process.once('close', resolve));
    this.#process.stdin?.end();
    await ended;
  }
}

interface Attempt {
  readonly lesson: Lesson;
  readonly started: StartedLesson;
  readonly shell: Shell;
  /** Runs the command between backticks in a hint. */
  follow(hint: number): Promise<string>;
}

const inNamespaceOf =
  (lesson: Lesson): Kubectl =>
  async (args, input) => {
    const { code, stdout, stderr } = await tryKubectl([`--namespace=${namespaceOf(lesson)}`, ...args], input);
    return { code, out: stdout, err: stderr };
  };

const scriptOf = ({ onNode }: Lesson): string => onNode?.script ?? '';

const open: Attempt[] = [];

/** Starts a lesson, and runs its setup script. */
async function begin(id: string): Promise<Attempt> {
  const lesson = nodeLessons.find((one) => one.id === id) as Lesson;
  const started = await startLesson(lesson, inNamespaceOf(lesson));
  const shell = new Shell(lesson.onNode?.name ?? '');
  const follow = (hint: number): Promise<string> =>
    shell.type(/`([^`]+)`/.exec(lesson.hints[hint]?.en ?? '')?.[1] as string);
  const attempt = { lesson, started, shell, follow };
  open.push(attempt);
  await shell.type(scriptOf(lesson));
  return attempt;
}

const isDone = ({ lesson, started }: Attempt): Promise<boolean> => isSolved(lesson, started, inNamespaceOf(lesson));

const becomesDone = (attempt: Attempt, timeoutMs?: number): Promise<boolean> =>
  eventually(`${attempt.lesson.id} is solved`, () => isDone(attempt), Boolean, timeoutMs);

afterEach(async () => {
  for (const { shell, lesson } of open.splice(0)) {
    await shell.close();
    await cleanUpLesson(lesson, inNamespaceOf(lesson));
  }
}, 300_000);

test('a broken manifest: the journal names the file, and one more brace lets the pod run', async () => {
  const attempt = await begin('static-pod');
  await eventually(
    'the journal names the file',
    () => attempt.follow(0),
    (text) => text.includes('hello.yaml'),
  );
  expect(await isDone(attempt)).toBe(false);
  await attempt.shell.type(scriptOf(attempt.lesson).replace("}' >", "}}' >"));
  await becomesDone(attempt);
  await attempt.shell.type('rm /etc/kubernetes/manifests/hello.yaml');
}, 300_000);

test('an expired certificate is rejected until kubeadm has renewed it', async () => {
  const attempt = await begin('expired-certificate');
  expect(await attempt.follow(2)).toContain('Unauthorized');
  expect(await isDone(attempt)).toBe(false);
  expect(await attempt.follow(0)).toMatch(/^admin\.conf .* <invalid> /m);
  await attempt.follow(1);
  expect(await attempt.follow(2)).toContain('configmap/renewed created');
  await becomesDone(attempt);
}, 300_000);

test('after a lost quorum, the API server reports etcd, and writes fail until the members resume', async () => {
  const attempt = await begin('lost-quorum');
  const create = ['create', 'configmap', 'decided', `--namespace=${attempt.started.namespace}`];
  try {
    // A running kubelet would restart the members, and the lesson would solve itself.
    expect(await attempt.shell.type('systemctl is-active kubelet')).toContain('inactive');
    expect((await tryKubectl([...create, '--request-timeout=20s'])).code).toBe(1);
    expect(await attempt.follow(0)).toContain('[-]etcd failed');
  } finally {
    await attempt.follow(1);
  }
  await eventually(
    'it is written, now or by the command that nobody answered',
    () => tryKubectl(create),
    ({ stdout, stderr }) => /created|already exists/.test(stdout + stderr),
  );
  await becomesDone(attempt);
}, 300_000);

// This restores the whole cluster, but to a backup that the lesson has just taken.
test('restoring a backup, twice, returns the cluster to that state and leaves it working', async () => {
  for (let time = 0; time < 2; time++) {
    const attempt = await begin('restored-backup');
    expect(await isDone(attempt)).toBe(false);
    await attempt.follow(0);
    await attempt.follow(2);
    await becomesDone(attempt, 400_000);
  }
  for (const node of ['m-k8s', 'w1-k8s', 'w2-k8s']) await readyNode(node);
  const { namespace } = open[0]?.started as StartedLesson;
  await kubectl('create', 'deployment', 'after', `--namespace=${namespace}`, '--image=nginx', '--replicas=2');
  await readyPods('app=after', 2, namespace, 300_000);
}, 900_000);
