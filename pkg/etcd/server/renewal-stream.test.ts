import { EventEmitter } from 'node:events';
import type { Client } from '@grpc/grpc-js';
import { VirtualClock } from '../../base/clock.ts';
import { RenewalStream } from './renewal-stream.ts';

/** A call to a leader whose responses the test controls. */
class Call extends EventEmitter {
  write(): void {}
  cancel(): void {}
}

function streamTo(call: Call, clock: VirtualClock): RenewalStream {
  return new RenewalStream({ makeBidiStreamRequest: () => call } as unknown as Client, clock, 1000);
}

it('matches responses to requests by order', async () => {
  const call = new Call();
  const stream = streamTo(call, new VirtualClock());
  const requested = [stream.renew({ ID: '1' }), stream.renew({ ID: '2' })];
  call.emit('data', { ID: '1', TTL: '5' });
  call.emit('data', { ID: '2', TTL: '6' });
  expect(await Promise.all(requested)).toEqual([
    { ID: '1', TTL: '5' },
    { ID: '2', TTL: '6' },
  ]);
  stream.close();
});

it('drops a response that arrives after the timeout', async () => {
  const call = new Call();
  const clock = new VirtualClock();
  const stream = streamTo(call, clock);
  const requested = stream.renew({ ID: '1' });
  clock.advance(1000);
  await expect(requested).rejects.toThrow('no response within 1000 ms');
  expect(stream.isOpen).toBe(false);
  call.emit('data', { ID: '1', TTL: '5' });
});
