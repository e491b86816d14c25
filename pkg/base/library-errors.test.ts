import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { advice, coxswain, setting } from './advice.ts';
import { ClusterError } from './cluster-error.ts';
import { methodsWithClusterErrors, withClusterErrors } from './library-errors.ts';
import { OptionError } from './option-error.ts';

const style = { cluster: { stateDirectory: '/a b' }, optionsByFlag: new Map([['api-port', 'apiPort']]) };

test.each<[string, () => Promise<unknown>]>([
  ['bad-file', () => readFile('/no/such/file')],
  ['bad-option', () => readFile(undefined as never)],
  ['aborted', () => sleep(1, undefined, { signal: AbortSignal.abort() })],
  ['command-failed', () => Promise.reject(new Error('other'))],
])('another error becomes a ClusterError with the code %s', async (code, call) => {
  const failure = withClusterErrors(call)();
  await expect(failure).rejects.toBeInstanceOf(ClusterError);
  await expect(failure).rejects.toMatchObject({ name: 'ClusterError', code, cause: expect.anything() });
});

test('a bad option has the name that the library gives it, and the text of the user is left alone', async () => {
  const call = (): Promise<void> =>
    Promise.reject(new OptionError(advice`${setting('api-port')}: not ${'--api-port'}`));
  await expect(withClusterErrors(call, style)()).rejects.toMatchObject({
    code: 'bad-option',
    message: 'apiPort: not --api-port',
  });
});

test('methods keep their object, and their advice selects the cluster', () => {
  class Node {
    readonly #name = 'w1';
    get name(): string {
      return this.#name;
    }
    powerOn(): void {
      throw new ClusterError('not-up', `${this.#name} is gone`, advice`run ${coxswain('start')}`);
    }
  }
  const node = methodsWithClusterErrors(new Node(), style);
  expect(node.name).toBe('w1');
  expect(node).toBeInstanceOf(Node);
  expect(() => node.powerOn()).toThrow(
    expect.objectContaining({ message: 'w1 is gone', fix: `run "coxswain start --state-dir='/a b'"` }),
  );
});
