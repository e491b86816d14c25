import { EventEmitter } from 'node:events';
import { afterLoading } from './after-loading.ts';

let listeners: jest.SpyInstance;
beforeEach(() => {
  jest.useFakeTimers();
  listeners = jest.spyOn(process, 'once').mockReturnThis();
});
afterEach(() => {
  listeners.mockRestore();
  jest.useRealTimers();
});

test('the flags of a program without a thread change at once', () => {
  const change = jest.fn();
  afterLoading('kubelet', change);
  expect(change).toHaveBeenCalledTimes(1);
});

test("etcd's flags change once, when its thread has responded", () => {
  const [change, worker] = [jest.fn(), new EventEmitter()];
  afterLoading('etcd', change);
  const [[event, onWorker]] = listeners.mock.calls as [[string, (worker: EventEmitter) => void]];
  expect(event).toBe('worker');
  onWorker(worker);
  expect(change).not.toHaveBeenCalled();
  worker.emit('message');
  expect(change).toHaveBeenCalledTimes(1);
  jest.runAllTimers();
  expect(change).toHaveBeenCalledTimes(1);
});

test("etcd's flags also change if it starts no thread", () => {
  const change = jest.fn();
  afterLoading('etcd', change);
  jest.runAllTimers();
  expect(change).toHaveBeenCalledTimes(1);
});
