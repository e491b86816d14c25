import { SharedFrames } from './shared-frames.ts';

test('an event is encoded once per form while its frames are among the newest', () => {
  const shared = new SharedFrames(1000, 1000);
  const events = Array.from({ length: 50 }, (_, i) => ({ i }));
  let made = 0;
  const frameOf = (event: object, form = 'json'): Buffer =>
    shared.frame(event, form, () => {
      made++;
      return Buffer.alloc(90);
    });
  for (const event of events) {
    expect(frameOf(event)).toBe(frameOf(event));
    frameOf(event, 'protobuf');
    expect(shared.bytes).toBeLessThanOrEqual(1000);
  }
  expect(made).toBe(100);
  frameOf(events[49] as object);
  expect(made).toBe(100);
  frameOf(events[0] as object);
  expect(made).toBe(101);
});

test('a frame larger than the whole cache is not kept', () => {
  const shared = new SharedFrames(10, 10);
  expect(shared.frame({}, 'json', () => Buffer.alloc(11))).toHaveLength(11);
  expect(shared.bytes).toBe(0);
});

test('frames are kept longer only while watchers are behind', () => {
  const shared = new SharedFrames(1000, 20_000);
  /** Returns the number of encodings for a burst of events that each watcher reads in turn. */
  const deliver = (eventCount: number, watcherCount: number): number => {
    const events = Array.from({ length: eventCount }, () => ({}));
    const make = jest.fn(() => Buffer.alloc(100));
    for (let watcher = 0; watcher < watcherCount; watcher++)
      for (const event of events) shared.frame(event, 'json', make);
    return make.mock.calls.length;
  };
  expect([deliver(500, 1), shared.bytes]).toEqual([500, 1000]);
  expect(deliver(100, 200)).toBeLessThanOrEqual(300);
  expect(deliver(100, 200)).toBeLessThanOrEqual(200);
  deliver(1000, 3);
  expect(shared.bytes).toBeLessThanOrEqual(20_000);
  deliver(10_000, 1);
  expect(shared.bytes).toBe(1000);
});
