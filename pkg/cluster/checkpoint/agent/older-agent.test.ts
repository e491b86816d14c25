import { callMethod } from '../../../base/line-calls.ts';
import type { NodeCalls } from '../contracts.ts';
import { adaptOlderAgent, lacksKubeletCalls } from './older-agent.ts';

const released = { resume: jest.fn(), inspect: jest.fn(), killPods: jest.fn() };
const remoteMethod =
  (method: string) =>
  async (...args: unknown[]) =>
    callMethod(released, { method, args });
const node = new Proxy({} as NodeCalls, { get: (_, method: string) => remoteMethod(method) });

test('an agent of release 2.4.0 gets only the calls that it knows', async () => {
  expect(await lacksKubeletCalls(node)).toBe(true);
  const adapted = adaptOlderAgent(node);
  expect(await adapted.canHoldStarts()).toBe(false);
  await adapted.holdStarts();
  await adapted.killPods(['web']);
  await adapted.clearPods([]);
  await adapted.releaseStarts([]);
  await adapted.end();
  expect(released.killPods).toHaveBeenCalledWith(['web']);
  expect(released.resume).toHaveBeenCalled();
});

test('it is not told of a directory that it would remove', async () => {
  const summary = { nodes: [], servedPorts: {} };
  await adaptOlderAgent(node).inspect(summary, [{ node: 'node', path: '/var/local-path-provisioner/host', pods: [] }]);
  expect(released.inspect).toHaveBeenCalledWith(summary, []);
});
