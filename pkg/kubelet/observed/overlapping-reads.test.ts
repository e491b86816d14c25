// A relist and a refresh read a pod while its sandbox stops. In no order may the stopped sandbox become ready again.
import { VirtualClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { settled } from '../../client/testing/virtual-time.ts';
import { RuntimeCache } from './runtime-cache.ts';

type Call = 'listPodSandboxes' | 'podSandboxStatus';

/** A runtime with one sandbox. The first response to `slowCall` is on its way until `deliver` is called. */
class SlowRuntime {
  state = 'SANDBOX_READY';
  deliver: (() => void) | undefined;
  readonly #slowCall: Call;
  constructor(slowCall: Call) {
    this.#slowCall = slowCall;
  }

  async #read(call: Call): Promise<object> {
    const metadata = { uid: 'uid', name: 'web', namespace: 'default' };
    const sandbox = { id: 'sandbox', state: this.state, createdAtNs: 1, metadata, ips: [], hostNetwork: false };
    if (call === this.#slowCall && this.deliver === undefined) {
      await new Promise<void>((resolve) => (this.deliver = resolve));
    }
    return sandbox;
  }

  listPodSandboxes = async (): Promise<readonly object[]> => [await this.#read('listPodSandboxes')];
  podSandboxStatus = (): Promise<object> => this.#read('podSandboxStatus');
  listContainers = (): Promise<readonly object[]> => Promise.resolve([]);
}

test.each([
  ['relist', 'listPodSandboxes', 'refresh'],
  ['relist', 'podSandboxStatus', 'refresh'],
  ['refresh', 'listPodSandboxes', 'relist'],
  ['refresh', 'podSandboxStatus', 'relist'],
] as const)('a %s that waits for %s is overtaken by a %s', async (slowRead, slowCall, fastRead) => {
  const runtime = new SlowRuntime(slowCall);
  const cache = new RuntimeCache({
    cri: runtime as never,
    replaced: { add: () => Promise.resolve(), has: () => Promise.resolve(false) },
    clock: new VirtualClock(),
    logger: silentLogger,
    onChange: () => undefined,
  });
  const states: string[] = [];
  const read = async (method: 'relist' | 'refresh'): Promise<void> => {
    await cache[method]('uid');
    states.push(...cache.get('uid').sandboxes.map(({ state }) => (state === 'SANDBOX_READY' ? 'ready' : 'stopped')));
  };

  const slow = read(slowRead);
  await settled();
  runtime.state = 'SANDBOX_NOTREADY';
  await read(fastRead);
  runtime.deliver?.();
  await slow;
  await read('relist');
  expect(states.join(' ')).toMatch(/^(ready )*(stopped ?)+$/);
});
