import { spawn } from 'node:child_process';
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { repository } from './code-blocks.ts';

/** The paths that the sources and their unit tests need. */
const parts = [
  'cmd',
  'deploy',
  'pkg',
  'proto',
  'test/integration/playground/record-startup.ts',
  'test/slow/dashboard/lessons.test.ts',
  'test/upstream/recorded',
  'test/support/runner',
  'Makefile',
  'jest.config.cjs',
  'tsconfig.json',
];
const packages = ['package.json', 'package-lock.json'];

export interface Output {
  readonly status: number | null;
  readonly text: string;
}

/** A temporary copy of the sources, in which a test can follow a guide. */
export class ScratchCopy {
  readonly directory = mkdtempSync(path.join(tmpdir(), 'guide-'));
  constructor() {
    for (const part of [...parts, ...packages])
      cpSync(path.join(repository, part), path.join(this.directory, part), { recursive: true });
    symlinkSync(path.join(repository, 'node_modules'), path.join(this.directory, 'node_modules'));
    // Backdate the manifests, so that make does not reinstall the packages.
    for (const file of packages) utimesSync(path.join(this.directory, file), 0, 0);
  }

  create(file: string, text: string): void {
    mkdirSync(path.dirname(path.join(this.directory, file)), { recursive: true });
    writeFileSync(path.join(this.directory, file), text, { flag: 'wx' });
  }

  append(file: string, text: string): void {
    appendFileSync(path.join(this.directory, file), text);
  }

  /** Inserts `text` above or below the only line that contains `marker`. */
  insert(file: string, where: 'above' | 'below', marker: string, text: string): void {
    const lines = readFileSync(path.join(this.directory, file), 'utf8').split('\n');
    const found = lines.flatMap((line, index) => (line.includes(marker) ? [index] : []));
    const [at] = found;
    if (at === undefined || found.length > 1) throw new Error(`${file} has ${found.length} lines with "${marker}"`);
    lines.splice(where === 'above' ? at : at + 1, 0, text.replace(/\n$/, ''));
    writeFileSync(path.join(this.directory, file), lines.join('\n'));
  }

  /** Runs a shell script, and resolves with its exit status and combined output. */
  run(commands: string): Promise<Output> {
    const { JEST_WORKER_ID: _worker, NODE_ENV: _environment, ...env } = process.env;
    const shell = spawn('bash', ['-euo', 'pipefail', '-c', commands], { cwd: this.directory, env });
    let text = '';
    for (const stream of [shell.stdout, shell.stderr])
      stream.setEncoding('utf8').on('data', (part: string) => {
        text += part;
      });
    return new Promise((resolve, reject) => {
      shell.on('error', reject).on('close', (status) => resolve({ status, text }));
    });
  }

  remove(): void {
    rmSync(this.directory, { recursive: true });
  }
}
