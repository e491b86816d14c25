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
import { repository } from './page-blocks.ts';

/** All that the sources and their unit tests need. */
const parts = [
  'cmd',
  'deploy',
  'pkg',
  'proto',
  'test/recorded',
  'test/runner',
  'Makefile',
  'jest.config.cjs',
  'tsconfig.json',
];
const packages = ['package.json', 'package-lock.json'];

export interface Output {
  readonly status: number | null;
  readonly text: string;
}

/** A copy of the sources in which a test may do what a page says. */
export class ScratchCopy {
  readonly folder = mkdtempSync(path.join(tmpdir(), 'guide-'));
  constructor() {
    for (const part of [...parts, ...packages])
      cpSync(path.join(repository, part), path.join(this.folder, part), { recursive: true });
    symlinkSync(path.join(repository, 'node_modules'), path.join(this.folder, 'node_modules'));
    // Older than the installed packages, so that make does not install them again.
    for (const file of packages) utimesSync(path.join(this.folder, file), 0, 0);
  }

  create(file: string, text: string): void {
    mkdirSync(path.dirname(path.join(this.folder, file)), { recursive: true });
    writeFileSync(path.join(this.folder, file), text, { flag: 'wx' });
  }

  append(file: string, text: string): void {
    appendFileSync(path.join(this.folder, file), text);
  }

  /** Puts lines above or below the one line that has these words. */
  insert(file: string, where: 'above' | 'below', words: string, text: string): void {
    const lines = readFileSync(path.join(this.folder, file), 'utf8').split('\n');
    const found = lines.flatMap((line, index) => (line.includes(words) ? [index] : []));
    const [at] = found;
    if (at === undefined || found.length > 1) throw new Error(`${file} has ${found.length} lines with "${words}"`);
    lines.splice(where === 'above' ? at : at + 1, 0, text.replace(/\n$/, ''));
    writeFileSync(path.join(this.folder, file), lines.join('\n'));
  }

  /** Runs commands of a shell to their end. */
  run(commands: string): Promise<Output> {
    const { JEST_WORKER_ID: _worker, NODE_ENV: _environment, ...env } = process.env;
    const shell = spawn('bash', ['-euo', 'pipefail', '-c', commands], { cwd: this.folder, env });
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
    rmSync(this.folder, { recursive: true });
  }
}
