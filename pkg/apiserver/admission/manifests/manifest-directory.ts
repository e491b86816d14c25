import { sleep } from '../../../base/clock.ts';
import { relaxed } from '../../../base/coalescing-clock.ts';
import { errorMessage } from '../../../base/errors.ts';
import { Counter, type Instrument } from '../../../base/metrics/instruments.ts';
import type { JsonObject } from '../../../base/json.ts';
import type { Runnable } from '../../../base/lifecycle.ts';
import type { ServerDeps } from '../../contracts/server-deps.ts';
import { AdmissionConfigError } from '../admission-config.ts';
import { readManifests, type ManifestFile } from './read-manifests.ts';

const pollMs = 2000;

const metricPrefix = 'apiserver_manifest_admission_config_controller_automatic';
const reloads = new Counter(`${metricPrefix}_reloads_total`, 'Number of times that admission manifests were loaded.', [
  'status',
  'plugin',
]);
const lastReload = new Counter(
  `${metricPrefix}_reload_last_timestamp_seconds`,
  'Time at which admission manifests were last loaded.',
  ['status', 'plugin'],
  'gauge',
);

/** This module is loaded on demand, after the server's registry has been created. */
export const manifestMetrics: readonly Instrument[] = [reloads, lastReload];

export interface ManifestOptions<T> {
  readonly plugin: string;
  readonly directory: string;
  readonly kinds: readonly string[];
  /** Gets the objects in the order of their names. */
  readonly prepare: (objects: readonly JsonObject[]) => readonly T[];
}

type Deps = Pick<ServerDeps, 'features' | 'clock' | 'logger' | 'readText' | 'listFiles'>;

/** The `staticManifestsDir` of one plugin. A change takes effect only if all files are valid. */
export class ManifestDirectory<T> implements Runnable {
  readonly name = 'admission manifests';
  readonly #options: ManifestOptions<T>;
  readonly #deps: Deps;
  #all: readonly T[] = [];
  /** The files or the error of the last attempt, so that each change is handled and logged once. */
  #last: string | undefined;
  constructor(options: ManifestOptions<T>, deps: Deps) {
    this.#options = options;
    this.#deps = deps;
  }

  get all(): readonly T[] {
    return this.#all;
  }

  /** Throws AdmissionConfigError: the server must not start without its admission rules. */
  async load(): Promise<this> {
    const { plugin, directory } = this.#options;
    try {
      await this.#reload();
      return this;
    } catch (cause) {
      const message = `${plugin}: failed to load static manifests from "${directory}": ${errorMessage(cause)}`;
      throw new AdmissionConfigError('invalid', message, { cause });
    }
  }

  async run(signal: AbortSignal): Promise<void> {
    const { plugin, directory } = this.#options;
    for (;;) {
      await sleep(relaxed(this.#deps.clock), pollMs, { signal }).catch(() => undefined);
      if (signal.aborted) return;
      await this.#reload().catch((err: unknown) => {
        this.#count('failure');
        this.#deps.logger.error(
          { plugin, directory, cause: errorMessage(err) },
          'reloading admission manifests failed; keeping the previous ones',
        );
      });
    }
  }

  async #reload(): Promise<void> {
    const { plugin, directory, kinds, prepare } = this.#options;
    const files = await this.#readFiles().catch((err: unknown) => {
      if (this.#isNew(errorMessage(err))) throw err;
    });
    if (files === undefined || !this.#isNew(JSON.stringify(files))) return;
    this.#all = prepare(readManifests(files, kinds, this.#deps.features));
    this.#count('success');
    this.#deps.logger.info({ plugin, directory, count: this.#all.length }, 'loaded admission manifests');
  }

  #isNew(outcome: string): boolean {
    const isNew = outcome !== this.#last;
    this.#last = outcome;
    return isNew;
  }

  async #readFiles(): Promise<readonly ManifestFile[]> {
    const { listFiles, readText } = this.#deps;
    const { directory } = this.#options;
    if (listFiles === undefined) throw new AdmissionConfigError('notBuilt', 'this API server cannot read directories');
    const names = (await listFiles(directory)).filter((name) => /\.(yaml|yml|json)$/i.test(name)).sort();
    const paths = names.map((name) => `${directory.replace(/\/$/, '')}/${name}`);
    return Promise.all(paths.map(async (path) => ({ path, text: await readText(path) })));
  }

  #count(status: 'success' | 'failure'): void {
    const labels = [status, this.#options.plugin];
    reloads.add(labels);
    lastReload.set(labels, this.#deps.clock.nowMs() / 1000);
  }
}
