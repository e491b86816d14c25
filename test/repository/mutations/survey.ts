// Finds the possible mutations that each test file reaches. The result is stored, and serves every seed.
import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { type Outcome, repositoryFiles, runTrials, stateDirectory } from './confined-copy.ts';
import { appendJsonLine, readJsonLines } from './json-lines.ts';

export interface SurveyedFile extends Outcome {
  /** Covers the test file, the test data beside it, and the source files that it reached. */
  readonly fingerprint: string;
}

const digest = (data: string | Buffer): string => createHash('sha256').update(data).digest('hex').slice(0, 16);

export class Survey {
  readonly #log: string;
  readonly #digests = new Map(
    repositoryFiles()
      .filter((file) => statSync(file).isFile())
      .map((file) => [file, digest(readFileSync(file))]),
  );
  readonly #files = new Map<string, SurveyedFile>();

  /** Loads the results for these source directories that are still valid. */
  constructor(directories: readonly string[]) {
    this.#log = path.join(stateDirectory, `survey-${digest(directories.join())}.jsonl`);
    for (const surveyed of readJsonLines<SurveyedFile>(this.#log)) {
      if (surveyed.fingerprint === this.#fingerprint(surveyed)) this.#files.set(surveyed.file, surveyed);
    }
  }

  get(file: string): SurveyedFile | undefined {
    return this.#files.get(file);
  }

  /** Runs the first of these test files. The copy must have probes. */
  async extend(files: readonly string[]): Promise<void> {
    const trials = files.map((file) => ({ file, mutations: [], timeoutMs: 300_000 }));
    await runTrials(trials, (outcome) => {
      const surveyed = { ...outcome, fingerprint: this.#fingerprint(outcome) };
      this.#files.set(outcome.file, surveyed);
      appendJsonLine(this.#log, surveyed);
    });
  }

  #fingerprint({ file, reached }: Outcome): string {
    const ids = Object.values(reached).flat();
    const sources = new Set(ids.map((id) => id.slice(0, id.indexOf('#'))));
    const dataDirectory = `${path.dirname(file)}/testdata/`;
    const data = [...this.#digests.keys()].filter((name) => name.startsWith(dataDirectory)).sort();
    return digest([file, ...data, ...sources].map((name) => this.#digests.get(name)).join());
  }
}
