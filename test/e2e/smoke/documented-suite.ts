import { readdirSync } from 'node:fs';
import { shellQuote } from '../../../pkg/base/shell/quote.ts';
import { blockOf } from '../../repository/docs/code-blocks.ts';
import type { OrdinaryUser } from '../../support/ordinary-user.ts';

interface Suite {
  readonly document: string;
  readonly tests: number;
  /** A marker in the code block of each file. */
  readonly files: Readonly<Record<string, string>>;
  /** Code to append to the last file. */
  readonly moreTests?: string;
}

/** Runs a Jest suite of the manual with the package that the user has installed. It must leave nothing behind. */
export async function expectSuiteToPass(user: OrdinaryUser, suite: Suite): Promise<void> {
  const { document, tests, files, moreTests = '' } = suite;
  await user.type('mkdir suite; echo {} > suite/package.json; ln -s ../.local/lib/node_modules suite');
  for (const [name, marker] of Object.entries(files)) {
    await user.run(['tee', `${user.home}/suite/${name}`], blockOf(document, marker));
  }
  await user.run(['tee', '-a', `${user.home}/suite/${Object.keys(files).at(-1)}`], moreTests);
  const jest = `node ${shellQuote(`${user.checkout}/node_modules/jest/bin/jest.js`)} --cacheDirectory="$HOME/jest"`;
  const output = await user.type(`cd suite; ${jest} --testTimeout=60000 --no-color 2>&1 || echo "exit code $?"`);
  expect(output).toMatch(new RegExp(`^Tests: +${tests} passed, ${tests} total$`, 'm'));
  expect(output).not.toContain('exit code');
  expect(readdirSync(`${user.home}/suite`)).toEqual([...Object.keys(files), 'node_modules', 'package.json'].sort());
  expect(readdirSync(`${user.home}/state/coxswain/clusters`)).toEqual([]);
}
