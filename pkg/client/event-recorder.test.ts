import { VirtualClock } from '../base/clock.ts';
import { silentLogger } from '../base/log.ts';
import { SeededRandom } from '../base/random.ts';
import { EventRecorder } from './event-recorder.ts';
import { events } from './resources.ts';
import { FakeApiServer } from './testing/fake-api-server.ts';
import { MemoryTransport } from './testing/memory-transport.ts';
import { settled } from './testing/virtual-time.ts';

test('writes an event that immediately follows another', async () => {
  const deps = { clock: new VirtualClock(), random: new SeededRandom(3), logger: silentLogger };
  const server = new FakeApiServer(deps);
  const recorder = new EventRecorder(new MemoryTransport(server).client(deps), { component: 'tester' }, deps);
  const record = (name: string): void =>
    recorder.record({ kind: 'Pod', namespace: 'x', name }, { type: 'Normal', reason: 'Told', message: name });
  const stepsMax = 200;
  for (let steps = 0; steps < stepsMax; steps++) {
    record(`first-${String(steps)}`);
    for (let step = 0; step < steps; step++) await Promise.resolve();
    record(`second-${String(steps)}`);
    await settled();
    expect({ steps, written: server.all(events).length }).toEqual({ steps, written: 2 * (steps + 1) });
  }
});
