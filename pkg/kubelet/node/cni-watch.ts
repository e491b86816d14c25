import type { Clock } from '../../base/clock.ts';
import { relaxed } from '../../base/coalescing-clock.ts';
import { watchPath } from '../../base/files/watch-path.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import { aborted } from '../../base/signals.ts';

/** Where runtimes look by default. With another directory, the kubelet's regular checks find the network. */
const cniDirectory = '/etc/cni/net.d';
const missingDirectoryCheckMs = 60_000;

/** Reports changes of the CNI configuration, after which the runtime may report the pod network as ready. */
export function cniWatch(clock: Clock, onChange: () => void): Runnable {
  return {
    name: 'CNI configuration watch',
    run: async (signal) => {
      const stop = watchPath(cniDirectory, { clock: relaxed(clock), fallbackMs: missingDirectoryCheckMs }, onChange);
      await aborted(signal);
      stop();
    },
  };
}
