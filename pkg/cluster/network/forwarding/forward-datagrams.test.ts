import { createSocket } from 'node:dgram';
import { EventEmitter, once } from 'node:events';
import { stub } from '../../../base/testing/stub.ts';
import { Flow, forwardFlows } from './forward-datagrams.ts';

afterEach(() => void jest.useRealTimers());

function forwarding() {
  jest.useFakeTimers();
  const front = new EventEmitter();
  const openFlows = new Set<object>();
  forwardFlows(stub(front), () => {
    const flow = { send: () => undefined, close: (): void => void openFlows.delete(flow) };
    openFlows.add(flow);
    return flow;
  });
  const sendFrom = (port: number): boolean =>
    front.emit('message', Buffer.from('query'), { address: '127.0.0.1', port });
  return { front, openFlows, sendFrom };
}

test('a client keeps its flow until it has been idle for two minutes', () => {
  const { openFlows, sendFrom } = forwarding();
  for (const [idleMs, flows] of [
    [100_000, 1],
    [100_000, 1],
    [120_000, 0],
    [0, 1],
  ] as const) {
    sendFrom(1);
    jest.advanceTimersByTime(idleMs);
    expect(openFlows.size).toBe(flows);
  }
});

test('a port has at most 1,000 flows, and ends them when it closes', () => {
  const { front, openFlows, sendFrom } = forwarding();
  for (let port = 0; port < 1010; port++) sendFrom(port);
  expect(openFlows.size).toBe(1000);
  front.emit('error', new Error('unreachable'));
  front.emit('close');
  expect(openFlows.size).toBe(0);
  expect(jest.getTimerCount()).toBe(0);
});

test('a flow leaves a target that has been replaced, although that refuses nothing', async () => {
  await using oldPod = createSocket('udp4').bind(0, '127.0.0.1');
  await using newPod = createSocket('udp4').bind(0, '127.0.0.1');
  await Promise.all([once(oldPod, 'listening'), once(newPod, 'listening')]);
  jest.useFakeTimers({ doNotFake: ['nextTick'] });
  let pod = oldPod;
  const flow = new Flow(
    () => [{ host: '127.0.0.1', port: pod.address().port }],
    () => undefined,
  );
  for (pod of [oldPod, newPod]) {
    jest.advanceTimersByTime(1_000);
    flow.send(Buffer.from('query'));
    expect(String((await once(pod, 'message'))[0])).toBe('query');
  }
  flow.close();
});
