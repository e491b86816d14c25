import { aborted } from '../base/signals.ts';
import { ControllerSuspension } from './suspension.ts';

const settle = () => new Promise(setImmediate);
let events: string[];
let suspension: ControllerSuspension;
let leading: AbortController;
let rollback: AbortController;

async function runControllers(signal: AbortSignal) {
  events.push('started');
  await aborted(signal);
  events.push('stopped');
}

function suspend() {
  suspension.suspend(() => {
    events.push('rolling back');
    return aborted(rollback.signal);
  });
  return settle();
}

beforeEach(() => {
  events = [];
  suspension = new ControllerSuspension();
  leading = new AbortController();
  rollback = new AbortController();
});

test('the controllers stop before a rollback, and start again after it', async () => {
  const running = suspension.run(runControllers, leading.signal);
  await suspend();
  expect(events).toEqual(['started', 'stopped', 'rolling back']);
  rollback.abort();
  await settle();
  leading.abort();
  await running;
  expect(events.slice(3)).toEqual(['started', 'stopped']);
});

test('a manager that becomes the leader during a rollback starts nothing, and can exit', async () => {
  await suspend();
  const running = suspension.run(runControllers, leading.signal);
  await settle();
  leading.abort();
  await running;
  expect(events).toEqual(['rolling back']);
});
