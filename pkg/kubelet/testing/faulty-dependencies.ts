import type { Clock } from '../../base/clock.ts';
import { type FaultyRun, never } from '../../base/testing/faulty-run.ts';
import type { Transport } from '../../client/transport.ts';
import { CriError } from '../../cri/client/cri-error.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';

/** A clock whose timers stop when the process is killed. */
export function faultyClock(clock: Clock, faultyRun: FaultyRun): Clock {
  return {
    nowMs: () => clock.nowMs(),
    monotonicMs: () => clock.monotonicMs(),
    after: (delayMs, callback) =>
      clock.after(delayMs, () => {
        if (!faultyRun.wasKilled) callback();
      }),
  };
}

const changes = /^(run|create|start|stop|remove|update|reopen|pull)/;

/** A container runtime whose calls count as writes and reads of the process that makes them. */
export function faultyRuntime(runtime: ContainerRuntime, faultyRun: FaultyRun): ContainerRuntime {
  return new Proxy(runtime, {
    get: (target, name: keyof ContainerRuntime) => {
      const call = target[name].bind(target) as (...args: unknown[]) => unknown;
      if (name === 'close') return call;
      return async (...args: unknown[]) => {
        if (changes.test(name)) return faultyRun.write() ? call(...args) : never;
        if (faultyRun.wasKilled) return never;
        // List calls happen every second, and their failures are simulated by `isAway`.
        if (!name.startsWith('list') && !faultyRun.read()) throw new CriError('unavailable', 'connection refused');
        return call(...args);
      };
    },
  });
}

/** Only pod requests affect other components. The rest are heartbeats, events and node status. */
const ofPods = /\/pods\//;

/** Requests about pods count as writes of the process that sends them. */
export function faultyTransport(transport: Transport, faultyRun: FaultyRun): Transport {
  return {
    send: async (request) => {
      const isWrite = request.method !== 'GET' && ofPods.test(request.path);
      if (isWrite ? !faultyRun.write() : faultyRun.wasKilled) return never;
      return transport.send(request);
    },
    close: () => transport.close(),
  };
}
