import { warmUp } from './warm-up.ts';

test('the warm-up runs a Deployment until it is available, and leaves no socket open', async () => {
  const sockets = (): readonly string[] => process.getActiveResourcesInfo().filter((kind) => kind === 'TCPServerWrap');
  const before = sockets();
  await warmUp();
  await new Promise(setImmediate);
  expect(sockets()).toEqual(before);
}, 90_000);
