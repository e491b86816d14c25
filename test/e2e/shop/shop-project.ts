import { existsSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { repository } from '../../support/checkout.ts';
import { shopPaths } from './shop-inputs.ts';

/** The user who runs the suite. */
export interface SuiteUser {
  /** Where this user can read the repository. */
  readonly checkout: string;
  run(command: readonly string[]): Promise<string>;
}

export const currentUser: SuiteUser = { checkout: repository, run: (command) => mustRun('env', command) };
export const vitestDirectory = '.cache/containers/vitest';

/** The report of Jest, which Vitest imitates. */
interface Report {
  readonly numPassedTests: number;
  readonly testResults: readonly {
    readonly message: string;
    readonly assertionResults: readonly { title: string; status: string; failureMessages: string[] }[];
  }[];
}

function readReport(file: string): Report {
  return JSON.parse(readFileSync(file, 'utf8'));
}

function describeFailures({ testResults }: Report): string {
  const tests = testResults.flatMap(({ assertionResults }) => assertionResults);
  const lines = tests.flatMap(({ status, title, failureMessages }) => [`${status}: ${title}`, ...failureMessages]);
  return [...new Set(lines), ...testResults.map(({ message }) => message)].join('\n');
}

/** A copy of the example, with this checkout linked as its package `coxswain`. */
export class ShopProject {
  readonly #directory: string;
  readonly #user: SuiteUser;
  constructor(parent: string, user: SuiteUser) {
    this.#directory = path.join(parent, 'shop');
    this.#user = user;
  }

  async create(): Promise<void> {
    const user = this.#user;
    const modules = path.join(this.#directory, 'node_modules');
    const links = {
      coxswain: '.',
      '.bin/coxswain': 'deploy/package/command.cjs',
      '.bin/helm': shopPaths.helm,
      '.bin/jest': 'node_modules/jest/bin/jest.js',
      '.bin/vitest': `${vitestDirectory}/node_modules/vitest/vitest.mjs`,
    };
    await user.run(['cp', '-R', path.join(user.checkout, shopPaths.example), this.#directory]);
    await user.run(['mkdir', '-p', path.join(modules, '.bin')]);
    for (const [name, target] of Object.entries(links)) {
      await user.run(['ln', '-s', path.join(user.checkout, target), path.join(modules, name)]);
    }
  }

  /** Runs the manual's command with more flags, and returns the number of tests that passed. Rejects if one failed. */
  async runSuite(cluster: string, runner: 'jest' | 'vitest', flags: readonly string[]): Promise<number> {
    const user = this.#user;
    const manual = readFileSync(path.join(repository, 'docs/testing.md'), 'utf8');
    const command = new RegExp(`\`npx (${runner} .*?)\``).exec(manual)?.[1]?.split(' ') ?? [];
    const reportFile = path.join(this.#directory, 'report.json');
    const reportFlags = runner === 'jest' ? ['--json'] : ['--reporter=default', '--reporter=json'];
    const variables = [
      `PATH=${this.#directory}/node_modules/.bin:${(await user.run(['printenv', 'PATH'])).trim()}`,
      `SHOP_CLUSTER=${cluster}`,
      `SHOP_IMAGE=${path.join(user.checkout, shopPaths.image)}`,
    ];
    const args = [...flags, ...reportFlags, `--outputFile=${reportFile}`];
    rmSync(reportFile, { force: true });
    try {
      await user.run(['env', `--chdir=${this.#directory}`, ...variables, ...command, ...args]);
    } catch (cause) {
      throw existsSync(reportFile) ? new Error(describeFailures(readReport(reportFile)), { cause }) : cause;
    }
    return readReport(reportFile).numPassedTests;
  }
}
