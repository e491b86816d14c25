import { SharedFrames } from './shared-frames.ts';

test('an event is encoded once per form while its frames are among the newest', () => {
  const shared = new SharedFrames(1000);
  const events = Array.from({ length: 50 }, (_, i) => ({ i }));
  let made = 0;
  const ask = (event: object, form = 'json'): Buffer =>
    shared.frame(event, form, () => {
      made++;
      return Buffer.alloc(90);
    });
  for (const event of events) {
    expect(ask(event)).toBe(ask(event));
    ask(event, 'protobuf');
    expect(shared.bytes).toBeLessThanOrEqual(1000);
  }
  expect(made).toBe(100);
  ask(events[49] as object);
  expect(made).toBe(100);
  ask(events[0] as object);
  expect(made).toBe(101);
});

test('a frame larger than the whole cache is not kept', () => {
  const shared = new SharedFrames(10);
  expect(shared.frame({}, 'json', () => Buffer.alloc(11))).toHaveLength(11);
  expect(shared.bytes).toBe(0);
});
