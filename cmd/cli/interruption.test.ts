import { must } from '../../pkg/base/assert.ts';
import { interruptibly } from './interruption.ts';

afterEach(() => jest.restoreAllMocks());

test('the first signal lets a command clean up, and only a later one ends it at once', async () => {
  const exit = jest.spyOn(process, 'exit').mockImplementation();
  const write = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  const now = jest.spyOn(performance, 'now').mockReturnValue(100_000);
  const listenerCount = process.listenerCount('SIGHUP');
  const controller = new AbortController();
  const command = interruptibly(controller, async () => {
    const onSignal = must(process.listeners('SIGHUP').at(-1), 'the listener') as NodeJS.SignalsListener;
    onSignal('SIGINT');
    onSignal('SIGINT');
    now.mockReturnValue(200_000);
    onSignal('SIGTERM');
    controller.signal.throwIfAborted();
  });
  await expect(command).rejects.toThrow('interrupted');
  expect(exit.mock.calls).toEqual([[143], [130]]);
  expect(write).toHaveBeenCalledTimes(1);
  expect(process.listenerCount('SIGHUP')).toBe(listenerCount);
});
