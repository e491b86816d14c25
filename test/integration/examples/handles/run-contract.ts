import { spawnSync } from 'node:child_process';
import { copyFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { repository } from '../../../repository/docs/code-blocks.ts';

const timeoutMs = 600_000;

const runners = {
  jest: {
    command: [
      '--experimental-vm-modules',
      path.join(repository, 'node_modules/jest/bin/jest.js'),
      '--json',
      '--no-cache',
    ],
    mocks: 'import.meta.jest',
  },
  vitest: {
    command: ['node_modules/vitest/vitest.mjs', 'run', '--globals', '--reporter=json', `--hookTimeout=${timeoutMs}`],
    mocks: 'vi',
  },
};

/** The report of Jest, which Vitest imitates. */
interface Report {
  readonly testResults: readonly {
    readonly name: string;
    readonly assertionResults: readonly {
      readonly title: string;
      readonly status: string;
      readonly failureMessages: readonly string[];
    }[];
  }[];
}

/** Runs contract.mjs in two parallel workers, in a project that has installed the archive, and checks the results. */
export function expectContractHolds(
  project: string,
  runner: keyof typeof runners,
  handle: 'embedded' | 'cluster' | 'container',
): void {
  const { command, mocks } = runners[runner];
  const prefix = `${runner}-${handle}`;
  const names = [`${prefix}-a`, `${prefix}-b`];
  copyFileSync(path.join(import.meta.dirname, 'contract.mjs'), path.join(project, 'contract.mjs'));
  for (const name of names) {
    const source = `import { testContract } from './contract.mjs';\ntestContract('${handle}', '${name}', ${mocks});\n`;
    writeFileSync(path.join(project, `${name}.test.mjs`), source);
  }

  const reportFile = path.join(project, `${prefix}.json`);
  const args = [...command, '--maxWorkers=2', `--testTimeout=${timeoutMs}`, `--outputFile=${reportFile}`, prefix];
  const env = { ...process.env, NO_COLOR: '1', FORCE_COLOR: undefined, JEST_WORKER_ID: undefined };
  const { stderr, error } = spawnSync(process.execPath, args, {
    cwd: project,
    env,
    encoding: 'utf8',
    timeout: timeoutMs,
  });
  expect(error).toBeUndefined();

  const { testResults } = JSON.parse(readFileSync(reportFile, 'utf8')) as Report;
  const timeoutReports = stderr.split('times out on purpose did not finish. ').slice(1);
  for (const name of names) {
    const results = testResults.find((file) => file.name.endsWith(`${name}.test.mjs`))?.assertionResults ?? [];
    const failures = results
      .filter(({ status }) => status !== 'passed')
      .map(({ title, failureMessages }) => [title, ...failureMessages]);
    expect(failures).toEqual([
      ['fails on purpose', expect.stringMatching(`coxswain dashboard '${name}/recordings/[^]*stuck-${name}`)],
      ['times out on purpose', expect.any(String)],
    ]);
    expect(timeoutReports).toContainEqual(expect.stringMatching(`^(.*\\n){0,3}.*stuck-${name}`));
    expect(readdirSync(path.join(project, name, 'recordings'))).toEqual([
      '.gitignore',
      expect.stringContaining('fails-on-purpose'),
      expect.stringContaining('times-out-on-purpose'),
    ]);
  }
}
