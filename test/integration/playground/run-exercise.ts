import type { TypedResult } from '../../../pkg/tools/playground/terminal/testing/test-terminal.ts';
import type { Adaptation, Exercise } from './adaptation.ts';
import type { Playground, Shell } from './playground.ts';

/** The time that a reader takes between two commands. */
const readingMs = 4000;
/** The time after which a reader presses Ctrl-C on a command that watches or follows. */
const watchingMs = 70_000;

const opensEditor = /^(?:vim?|nano) |kubectl edit /;
const runsUntilInterrupted = /\s(?:-w|--watch)\b|logs .*-f\b|rollout status|port-forward|while sleep|kubectl attach/;
const errorOutput = /^(?:error\b|Error from server|\S+: .*(?:not found|unsupported|not supported))/m;

/** Runs one exercise as a reader would. */
class ExerciseRun {
  readonly problems: string[] = [];
  transcript = '';
  readonly #playground: Playground;
  readonly #terminal: Shell;
  readonly #adaptation: Omit<Adaptation, 'title'>;

  constructor(playground: Playground, terminal: Shell, adaptation: Omit<Adaptation, 'title'>) {
    this.#playground = playground;
    this.#terminal = terminal;
    this.#adaptation = adaptation;
  }

  async run({ steps }: Exercise): Promise<void> {
    const { setup, edit, file, output } = this.#adaptation;
    if (setup !== undefined) await this.#type(`{ ${setup}\n} >/dev/null`);
    let edited: string | undefined;
    for (const [at, step] of steps.entries()) {
      if ('command' in step) {
        const next = steps[at + 1];
        edited = opensEditor.test(step.command) && next !== undefined && 'manifest' in next ? next.manifest : undefined;
        this.#playground.onEdit((text) => (edit === undefined ? (edited ?? text) : text.replace(...edit)));
        await this.#type(step.command);
        // A manifest that the exercise never applies must at least be valid.
        const name = /^vim? (\S+)/.exec(step.command)?.[1];
        if (name !== undefined) await this.#type(`kubectl create --dry-run=client -f ${name}`);
      } else if (step.manifest !== edited) {
        const target = file === undefined ? 'kubectl create -f -' : `cat > ${file}`;
        await this.#type(`${target} <<'END'\n${step.manifest}END`);
      }
    }
    if (!(await this.#terminal.isAtPrompt())) await this.#type('exit');
    if (output?.test(this.transcript) === false) this.problems.push(`no output matches ${String(output)}`);
  }

  async #send(command: string): Promise<TypedResult> {
    const isWatching = runsUntilInterrupted.test(command);
    let result = await this.#terminal.type(command.replaceAll('\n', '\r'), isWatching ? watchingMs : undefined);
    // An attached shell printed its prompt before kubectl connected.
    if (!isWatching && result.output.endsWith('pressing enter.\n')) result = await this.#terminal.type('');
    if (result.status !== undefined || /[#$] $/.test(result.output)) return result;
    for (let tries = 0; tries < 3 && !(await this.#terminal.isAtPrompt()); tries++) await this.#terminal.interrupt();
    return { output: result.output, status: isWatching && !errorOutput.test(result.output) ? 0 : 130 };
  }

  async #type(written: string): Promise<void> {
    const { replace = [], errors, inBackground } = this.#adaptation;
    const command = replace.reduce((text, [from, to]) => text.replace(from, () => to), written);
    if (command === '') return;
    if (inBackground === true && runsInBackground.test(command)) return this.#startInBackground(command);
    let { output, status } = await this.#send(command);
    // The exercises reuse names, and offer alternatives that create the same object. A reader deletes the leftover.
    const leftovers = [...output.matchAll(/(\S+) "(\S+)" already exists/g)].map(([, kind, name]) => `${kind}/${name}`);
    if (leftovers.length > 0) {
      const [namespace = ''] = /(?:-n |--namespace=)\S+|\$ns/.exec(command) ?? [];
      await this.#send(`kubectl delete --now ${namespace} ${leftovers.join(' ')}`);
      ({ output, status } = await this.#send(command));
    }
    this.transcript += `$ ${command.replace(/^(.*)\n[^]*/, '$1 ...')}\n${output}`;
    const hasFailed = status === undefined ? errorOutput.test(output) : status !== 0;
    if (hasFailed && errors?.test(output) !== true) this.problems.push(`${command}\n    ${output.trim().slice(-300)}`);
    await this.#playground.advance(readingMs);
  }

  async #startInBackground(command: string): Promise<void> {
    const { output, status } = await (await this.#playground.openShell()).type(command, readingMs);
    this.transcript += output;
    if (status !== undefined && this.#adaptation.errors?.test(output) !== true) this.problems.push(output);
  }
}

const runsInBackground = /^kubectl proxy/;

/** Runs an exercise, and returns the commands that failed together with the whole output. */
export async function runExercise(
  playground: Playground,
  terminal: Shell,
  exercise: Exercise,
  adaptations: readonly Adaptation[],
): Promise<{ readonly problems: readonly string[]; readonly transcript: string }> {
  const matching = adaptations.filter(({ title }) => title.test(exercise.title));
  const merged = matching.reduce<Omit<Adaptation, 'title'>>((all, one) => ({ ...all, ...one }), {});
  const replace = matching.flatMap((one) => one.replace ?? []);
  const run = new ExerciseRun(playground, terminal, { ...merged, replace });
  await run.run(exercise);
  return run;
}
