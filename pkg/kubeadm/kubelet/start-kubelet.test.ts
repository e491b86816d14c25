import { afterEach, expect, test } from '@jest/globals';
import { createFixture, type NodeFixture } from '../testing/fixture.ts';
import { type KubeletFiles, startKubelet } from './start-kubelet.ts';

const original: KubeletFiles = { configuration: { maxPods: 110 }, flags: '', version: '1.37' };
let fixture: NodeFixture;
afterEach(() => fixture.remove());

test.each<[string, KubeletFiles]>([
  ['version', { ...original, version: '1.38' }],
  ['configuration', { ...original, configuration: { maxPods: 20 } }],
])('a second run restarts the kubelet if the first was killed after it changed the %s', async (_, changed) => {
  let isKilled = false;
  const commands: string[] = [];
  fixture = createFixture({
    processes: () => [{ pid: '7', words: ['kubelet', '--config=/var/lib/kubelet/config.yaml'] }],
    run: (program, args) => {
      if (isKilled) return Promise.reject(new Error('killed'));
      commands.push([program, ...args].join(' '));
      return Promise.resolve({ code: 0, stdout: '', stderr: '' });
    },
  });
  await startKubelet(fixture.context, original);
  isKilled = true;
  await expect(startKubelet(fixture.context, changed)).rejects.toThrow('killed');
  isKilled = false;

  await startKubelet(fixture.context, changed);
  expect(commands).toEqual(['kill -TERM 7']);

  await startKubelet(fixture.context, changed);
  expect(commands).toHaveLength(1);
});
