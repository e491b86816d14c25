import { inheritOnly } from './cluster-environment.ts';
import { mustRun } from './run-command.ts';

afterEach(() => jest.restoreAllMocks());

test("a command gets only the variables of the user's shell that are meant for it", async () => {
  const shell = { NODE_OPTIONS: '--inspect', BASH_ENV: '/rc', TOKEN: 'secret', TZ: 'UTC', COXSWAIN_A: '1', HOME: '/a' };
  jest.replaceProperty(process, 'env', shell);
  const output = await mustRun('/usr/bin/env', [], { env: inheritOnly('HOME') });
  expect(output).toBe('TZ=UTC\nCOXSWAIN_A=1\nHOME=/a\n');
});
