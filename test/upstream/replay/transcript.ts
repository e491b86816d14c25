import { chmodSync, copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { sleep, type Clock } from '../../../pkg/base/clock.ts';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { randomName, type Random } from '../../../pkg/base/random.ts';
import { normalizeOutput, type OutputOptions } from './command-output.ts';
import { suffixLength } from './conversation.ts';
import { Kubectl, ofVersion } from './kubectl.ts';
import { Placeholders } from './placeholders.ts';
import type { Command, Output, Transcript } from './recording.ts';
import { scenarioResult, stepResult, type Difference, type ScenarioResult, type StepResult } from './results.ts';
import { fillScript, fillText, type Variables } from './variables.ts';

export interface KubectlTarget {
  readonly program: string;
  /** Such as "1.36". */
  readonly version: string;
  readonly kubeconfig: string;
  /** The parent of the temporary directories of single runs. */
  readonly workDir: string;
  readonly clock: Clock;
  readonly random: Random;
}

const pollMs = 100;
/** The number of polls for objects that controllers create in a new namespace. */
const looksMax = { serviceAccount: 40, rootCertificate: 20 };
const repeat = { everyMs: 250, timeoutMs: 15_000 };

/** One transcript in a directory and a namespace of its own. */
export class TranscriptRun {
  /** The commands' output, for a new recording. */
  readonly answers = new Map<Command, Output>();
  readonly #transcript: Transcript;
  readonly #target: KubectlTarget;
  readonly #directory: string;
  readonly #variables: Variables;
  readonly #namespace: string;
  readonly #kubectl: Kubectl;
  readonly #options: OutputOptions;
  readonly #results: StepResult[] = [];

  constructor(transcript: Transcript, target: KubectlTarget) {
    const suffix = randomName(target.random, suffixLength);
    this.#transcript = transcript;
    this.#target = target;
    this.#directory = mkdtempSync(path.join(target.workDir, 'transcript-'));
    this.#namespace = `o-${suffix}`;
    this.#variables = new Map([
      ['rand', suffix],
      ['ns', this.#namespace],
      ['dir', this.#directory],
    ]);
    const kubeconfig = path.join(this.#directory, 'kubeconfig');
    copyFileSync(target.kubeconfig, kubeconfig);
    this.#kubectl = new Kubectl(
      target.program,
      { directory: this.#directory, kubeconfig, cacheDirectory: path.join(target.workDir, 'kubectl-cache') },
      target.clock,
    );
    this.#options = {
      placeholders: new Placeholders(transcript, this.#variables),
      generated: transcript.generated ?? [],
      places: new Map([[this.#directory, '${dir}']]),
    };
  }

  async run(): Promise<ScenarioResult> {
    let error: string | undefined;
    try {
      this.#writeFiles();
      await this.#createNamespace();
      for (const command of this.#transcript.commands) {
        if ('sleepMs' in command) await sleep(this.#target.clock, command.sleepMs);
        else await this.#command(command);
      }
    } catch (thrown) {
      error = errorMessage(thrown);
    }
    for (const args of this.#transcript.cleanup ?? [])
      await this.#kubectl.run(args.map((argument) => fillText(argument, this.#variables)));
    await this.#kubectl.run(['delete', 'namespace', this.#namespace, '--wait=false', '--ignore-not-found']);
    rmSync(this.#directory, { recursive: true, force: true });
    return scenarioResult(this.#transcript, this.#results, error);
  }

  #writeFiles(): void {
    for (const [name, text] of Object.entries(this.#transcript.files ?? {})) {
      const file = path.join(this.#directory, name);
      mkdirSync(path.dirname(file), { recursive: true });
      writeFileSync(file, fillScript(text, this.#variables));
      if (name.endsWith('.sh')) chmodSync(file, 0o755);
    }
  }

  async #createNamespace(): Promise<void> {
    const { code, stderr } = await this.#kubectl.run(['create', 'namespace', this.#namespace]);
    if (code !== 0) throw new Error(`cannot create the namespace: ${stderr}`);
    await this.#kubectl.run(['config', 'set-context', '--current', `--namespace=${this.#namespace}`]);
    // Without controllers, the default service account is missing and no pod could be created.
    if (!(await this.#appears(['get', 'serviceaccount', 'default'], looksMax.serviceAccount)))
      await this.#kubectl.run(['create', 'serviceaccount', 'default']);
    await this.#appears(['get', 'configmap', 'kube-root-ca.crt'], looksMax.rootCertificate);
  }

  async #appears(args: readonly string[], looks: number): Promise<boolean> {
    for (let look = 0; look < looks; look++) {
      if ((await this.#kubectl.run(args)).code === 0) return true;
      await sleep(this.#target.clock, pollMs);
    }
    return false;
  }

  async #command(command: Command): Promise<void> {
    const printed = await this.#untilPrinted(command);
    if (command.unchecked === true) return;
    const got = this.#normalised(command, printed);
    this.answers.set(command, got);
    this.#results.push(
      stepResult(
        command.id,
        `kubectl ${command.args.join(' ')}`,
        outputDifferences(ofVersion(command.expect, this.#target.version), got),
      ),
    );
  }

  async #untilPrinted({ args, stdin, env, timeoutMs, until, untilNot, untilMs, expect }: Command): Promise<Output> {
    const { clock, version } = this.#target;
    const recorded = ofVersion(expect, version);
    const filled = args.map((argument) => fillScript(argument, this.#variables));
    const options = {
      timeoutMs,
      awaitsOutput: recorded?.code === 'killed' && recorded.stdout !== '',
      stdin: stdin && fillText(stdin, this.#variables),
      env:
        env && Object.fromEntries(Object.entries(env).map(([name, value]) => [name, fillText(value, this.#variables)])),
    };
    const wanted = fillText(until ?? '', this.#variables);
    const deadlineMs = clock.monotonicMs() + (untilMs ?? repeat.timeoutMs);
    for (;;) {
      const printed = await this.#kubectl.run(filled, options);
      const holds = printed.stdout.includes(wanted) && (untilNot === undefined || !printed.stdout.includes(untilNot));
      if (holds || until === undefined || clock.monotonicMs() > deadlineMs) return printed;
      await sleep(clock, repeat.everyMs);
    }
  }

  #normalised({ maxLines, noOutput, sortLines, strip = [] }: Command, { code, stdout, stderr }: Output): Output {
    const normalised = (text: string): string =>
      normalizeOutput(text.split('\n').slice(0, maxLines).join('\n'), this.#options);
    const stripped = (text: string): string =>
      strip.reduce((rest, pattern) => rest.replace(new RegExp(pattern, 'gm'), '<stripped>'), text);
    // Also normalizes output that is not compared, to learn hashes that occur later.
    const lines = normalised(stdout).split('\n');
    const logs = normalised(stderr);
    if (noOutput === true) return { code, stdout: '', stderr: '' };
    return {
      code,
      stdout: stripped((sortLines === true ? lines.sort() : lines).join('\n')),
      stderr: withoutRepeatedLogs(stripped(logs)),
    };
  }
}

/** kubectl logs a failed request with time and process, and as often as it tried. */
function withoutRepeatedLogs(stderr: string): string {
  return stderr
    .replace(/^[EWI]\d{4} \d\d:\d\d:\d\d\.\d+ +\d+ ([a-z_]+\.go):\d+\]/gm, '<log> $1]')
    .split('\n')
    .filter((line, index, lines) => !line.startsWith('<log>') || lines[index - 1] !== line)
    .join('\n');
}

export function outputDifferences(expected: Output | undefined, got: Output | undefined): readonly Difference[] {
  return (['code', 'stdout', 'stderr'] as const)
    .filter((part) => expected?.[part] !== got?.[part])
    .map((part) => [part, expected?.[part], got?.[part]]);
}
