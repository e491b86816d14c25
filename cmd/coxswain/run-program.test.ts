import { OptionError } from '../../pkg/base/option-error.ts';
import { runProgram } from './run-program.ts';

afterEach(() => jest.restoreAllMocks());

test.each([
  [new OptionError('unknown flag'), 2],
  [new Error('disk full'), 1],
])('prints "%s", and exits with %i', async (error, code) => {
  jest.spyOn(process.stdout, 'on').mockReturnThis();
  const write = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  const exit = jest.spyOn(process, 'exit').mockImplementation();
  runProgram('kubelet', () => Promise.reject(error));
  await new Promise(setImmediate);
  expect(write).toHaveBeenCalledWith(`kubelet: ${error.message}\n`);
  expect(exit).toHaveBeenCalledWith(code);
});

test('a small buffer keeps little memory alive', () => {
  jest.spyOn(process.stdout, 'on').mockReturnThis();
  runProgram('kubelet', () => Promise.resolve());
  const buffers = Array.from({ length: 100 }, () => Buffer.allocUnsafe(1000));
  expect(buffers.at(-1)?.buffer.byteLength).toBeLessThan(10_000);
});
