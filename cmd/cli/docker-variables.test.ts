import { activatingVariables } from '../../pkg/cluster/host/docker-env-variables.ts';
import { assignment, restoringVariables } from './docker-variables.ts';

test.each([{}, { DOCKER_HOST: 'tcp://engine.test:2376', DOCKER_TLS_VERIFY: '1', DOCKER_CERT_PATH: '/a&b c' }])(
  '--unset restores %j',
  (variables) => {
    const original = { ...variables, PATH: '/bin' };
    const active = { ...original, ...activatingVariables(original, '/socket'), PATH: '/bin:/state/cache/builder/bin' };
    expect(active.DOCKER_HOST).toBe('unix:///socket');
    expect(active.DOCKER_TLS_VERIFY).toBeUndefined();
    expect({ ...active, ...restoringVariables(active) }).toEqual(original);
  },
);

test("--unset leaves the user's own engine alone", () => {
  expect(restoringVariables({ DOCKER_HOST: 'unix:///mine' })).toEqual({});
});

test.each([
  ['bash', "it's", "export A='it'\\''s';"],
  ['bash', undefined, 'unset A;'],
  ['fish', "it's", "set -gx A 'it\\'s';"],
  ['fish', undefined, 'set -e A;'],
  ['none', "it's", "A=it's"],
] as const)('%s gets %j as %s', (shell, value, command) => {
  expect(assignment(shell, 'A', value)).toBe(command);
});
