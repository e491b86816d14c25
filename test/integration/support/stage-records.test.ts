import { execSync } from 'node:child_process';
import { describeWith, installed } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { StageRecords } from '../../support/runner/stage-records.ts';
import type { Stage } from '../../support/runner/stage.ts';

const stage: Stage = { name: 'fuzz', command: ['true'], needs: [] };
const passed = { stage, exitCode: 0, seconds: 1, files: [] };

describeWith(installed('git'))('the record of a stage', () => {
  let checkout: string;
  const inCheckout = (command: string): void => void execSync(command, { cwd: checkout, stdio: 'pipe' });
  const open = (): StageRecords => new StageRecords(checkout, `${checkout}/results`);

  beforeEach(() => {
    checkout = temporaryDirectory('checkout-');
    inCheckout('git init && mkdir results && echo results > .gitignore && echo one > source && git add .');
  });

  test.each([
    ['touch source results/log', true],
    ['git -c user.name=test -c user.email=test@example.test commit --message=same', true],
    ['echo two > source', false],
    ['chmod +x source', false],
    ['rm source', false],
    ['touch untracked', false],
    ['rm -rf .git', false],
    ['truncate --size=9 results/fuzz.record.json', false],
  ])('after "%s" counts: %s', (command, counts) => {
    open().write(stage, passed);
    inCheckout(command);
    expect(open().read(stage)).toEqual(counts ? { ...passed, isReused: true } : undefined);
  });

  test('is not written if the tree has changed during the run', () => {
    const records = open();
    inCheckout('echo two > source');
    records.write(stage, passed);
    inCheckout('echo one > source');
    expect(open().read(stage)).toBeUndefined();
  });

  test('for some of its files does not count for all', () => {
    open().write({ ...stage, command: ['true', 'one.test.ts'] }, passed);
    expect(open().read(stage)).toBeUndefined();
  });

  test('with ONLY does not count without it', () => {
    process.env['ONLY'] = 'yaml';
    open().write(stage, passed);
    delete process.env['ONLY'];
    expect(open().read(stage)).toBeUndefined();
  });
});
