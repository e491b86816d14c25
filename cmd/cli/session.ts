import { existsSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { type Advice, type ClusterSelector, formatAdvice } from '../../pkg/base/advice.ts';
import { protectHomeDirectories } from '../../pkg/cluster/home-directories.ts';
import { ClusterError } from '../../pkg/cluster/model/contracts/cluster-error.ts';
import { mainScript } from '../../pkg/cluster/host/built-in-kubectl.ts';
import { findExecutable } from '../../pkg/cluster/host/find-executable.ts';
import { defaultStateDirectory } from '../../pkg/cluster/model/state/layout.ts';
import { Progress } from '../../pkg/cluster/model/contracts/progress.ts';
import { reportingClusterErrors } from './cluster-errors.ts';
import type { CommandLine } from './command-line.ts';
import { interruptibly, onInterruption } from './interruption.ts';
import type { ClusterHost } from '../../pkg/cluster/drivers/backend.ts';
import { openBackend } from '../../pkg/cluster/drivers/drivers.ts';
import { Clusters } from '../../pkg/cluster/clusters.ts';
import { defaultName, type ClusterLocation, ClusterDirectories } from '../../pkg/cluster/directories.ts';
import { installIngressCa } from '../../pkg/cluster/local-ca.ts';
import { selectCluster } from '../../pkg/cluster/select.ts';
import { attempt } from '../../pkg/base/errors.ts';

export type Action = (line: CommandLine, session: Session) => Promise<void> | void;

/** Returns the relative path of what is below the working directory. */
export function shortPath(file: string): string {
  const relative = path.relative('.', file);
  return relative === '' || relative.startsWith('..') ? file : relative;
}

/** The output of one command. Suggested commands in it select the same cluster. */
export class Session {
  selector: ClusterSelector | undefined;
  /** Keeps messages out of an output that programs read. */
  printsToStandardError = false;
  readonly #interruption = new AbortController();
  readonly #progress: Progress;
  readonly #output: NodeJS.WriteStream | undefined;

  constructor(output: 'stdout' | 'stderr' | 'none' = 'stdout') {
    this.#output = output === 'none' ? undefined : process[output];
    this.#progress = new Progress(this.#show, () => performance.now(), this.#output?.isTTY === true);
  }

  /** Whether the output goes to a person, and not to a log. Many CI services give their jobs a terminal. */
  get isPrivate(): boolean {
    return this.#output?.isTTY === true && !process.env['CI'];
  }

  readonly write = (text: Advice): void => {
    this.#output?.write(this.format(text));
  };

  /** Writes a message or the progress, as opposed to the command's result. */
  readonly #show = (text: Advice): void => {
    if (this.printsToStandardError) process.stderr.write(this.format(text));
    else this.write(text);
  };

  readonly print = (line: Advice): void => this.#show(`${this.format(line)}\n`);

  readonly warn = (line: Advice): void => {
    if (this.#output !== undefined) process.stderr.write(`Warning: ${this.format(line)}\n`);
  };

  get #bundle(): string {
    return realpathSync(process.argv[1] ?? '');
  }

  /** Make runs the cluster of a clone without the `coxswain` command, so the reader may not have installed it. */
  get program(): readonly string[] | undefined {
    const { selector } = this;
    const directory = selector !== undefined && 'stateDirectory' in selector ? selector.stateDirectory : '';
    if (path.basename(directory) !== defaultStateDirectory || findExecutable('coxswain') !== undefined)
      return undefined;
    const script = mainScript(this.#bundle);
    return ['node', shortPath(script)];
  }

  /** Commands need no flag for "default" if even one that loses data would take it. */
  get #cluster(): ClusterSelector | undefined {
    const { selector } = this;
    if (selector === undefined || !('name' in selector) || selector.name !== defaultName) return selector;
    const implied = attempt(() => selectCluster(new ClusterDirectories(process.env), { losesData: true }));
    return implied?.name === defaultName ? undefined : selector;
  }

  readonly format = (text: Advice): string =>
    typeof text === 'string' ? text : formatAdvice(text, { cluster: this.#cluster, program: this.program });

  host(): ClusterHost {
    // Files in images and on nodes must be readable by non-root users. Secrets are written with an explicit mode.
    process.umask(0o022);
    protectHomeDirectories(process.env);
    const bundle = this.#bundle;
    const deployDirectory = path.join(path.dirname(bundle), '..', 'deploy');
    if (!existsSync(path.join(deployDirectory, 'images')))
      throw new ClusterError(
        'missing-program',
        `${deployDirectory} does not exist: this installation contains only the node components`,
        'run the command from a checkout of the project, or install it with "npm install -g"',
      );
    return {
      bundle,
      deployDirectory,
      backendOf: openBackend,
      installIngressCa,
      env: process.env,
      progress: this.#progress,
      print: this.print,
      onInterrupt: onInterruption,
      signal: this.#interruption.signal,
    };
  }

  clusters(): Clusters {
    return new Clusters(this.host());
  }

  /** Makes suggested commands select this cluster. */
  select({ name, stateDirectory }: ClusterLocation): void {
    this.selector = name === undefined ? { stateDirectory: shortPath(stateDirectory) } : { name };
  }

  /** Lets Ctrl+C abort the signal of `host()` while `work` runs. */
  interruptibly<T>(work: () => Promise<T>): Promise<T> {
    return interruptibly(this.#interruption, work);
  }

  reporting(work: () => Promise<void>): Promise<void> {
    return reportingClusterErrors(work, this.format);
  }
}
