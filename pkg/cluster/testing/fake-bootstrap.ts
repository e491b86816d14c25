import { Bootstrap, type BringUpOptions } from '../bootstrap/bring-up.ts';
import type { ClusterNode } from '../contracts/node.ts';

const done = (): Promise<void> => Promise.resolve();

/** Returns a `bootstrapOf` that boots the nodes with `boot`, waits for them with `wait`, and does nothing else. */
export function fakeBootstrap(
  boot: (options: BringUpOptions) => Promise<readonly ClusterNode[]>,
  wait = done,
): (options: BringUpOptions) => Bootstrap {
  class FakeBootstrap extends Bootstrap {
    override buildImages = done;
    override async bootNodes(): Promise<void> {
      this.nodes = await boot(this.options);
    }
    startControlPlane = done;
    joinNodes = done;
    waitUntilReady = wait;
  }
  return (options) => new FakeBootstrap(options);
}
