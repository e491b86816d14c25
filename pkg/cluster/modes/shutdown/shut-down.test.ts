import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { type Advice, formatAdvice } from '../../../base/advice.ts';
import { VirtualClock } from '../../../base/clock.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import type { CommandOptions, CommandResult } from '../../model/contracts/node.ts';
import { Progress } from '../../model/contracts/progress.ts';
import { FakeNode } from '../../testing/fake-node.ts';
import { isHalfStopped, shutDown, shutDownFirst, type ShutdownOptions } from './shut-down.ts';

let stateDirectory = '';
beforeEach(() => void (stateDirectory = temporaryDirectory('shut-down-')));

/** A node whose pods exit when the test says so. */
class SlowNode extends FakeNode {
  finish: ((line: string) => void) | undefined;
  override exec(_: readonly string[], { onLine }: CommandOptions = {}): Promise<CommandResult> {
    onLine?.('stopping default/db');
    return new Promise((resolve) => {
      this.finish = (line) => {
        onLine?.(line);
        resolve({ code: 0, stdout: '', stderr: '' });
      };
    });
  }

  async isStopping(): Promise<void> {
    while (this.finish === undefined) await nextTurn();
  }
}

function rig(...nodes: readonly FakeNode[]) {
  const [clock, halts, output] = [new VirtualClock(), [] as unknown[], [] as string[]];
  const bundle = path.join(stateDirectory, 'coxswain.cjs');
  writeFileSync(bundle, 'this release');
  const driver = { nodes: () => nodes, halt: (how: unknown) => Promise.resolve(void halts.push(how)) };
  const print = (line: Advice): void => void output.push(formatAdvice(line));
  const progress = new Progress(print, () => 0, true);
  const options = { driver, clock, progress, stateDirectory, bundle, mode: {} } as unknown as ShutdownOptions;
  const user = { interrupt: undefined as (() => void) | undefined };
  const onInterrupt = (listener: () => void) => {
    user.interrupt = listener;
    return () => void (user.interrupt = undefined);
  };
  return { clock, halts, options, user, host: { print, onInterrupt }, output: () => output.join('\n') };
}

test('the nodes are powered off only after their pods have exited, and killed pods are reported', async () => {
  const [node, off] = [new SlowNode('w1-k8s'), Object.assign(new FakeNode('w2-k8s'), { isUp: false })];
  const { clock, halts, options, host, output, user } = rig(node, off);
  const result = shutDown(options, host);
  await node.isStopping();
  clock.advance(10_000);
  expect([halts, isHalfStopped(stateDirectory)]).toEqual([[], true]);
  expect(output()).toMatch(/Waiting up to 60 s.*waiting for default\/db/s);
  node.finish?.('killed default/db');
  expect(await result).toEqual({ isForced: false, isInterrupted: false });
  expect([halts, off.commands, isHalfStopped(stateDirectory)]).toEqual([[{ force: false }], [], false]);
  expect(output()).toContain('Warning: killed pods that did not exit within their grace period: default/db');
  expect(user.interrupt).toBeUndefined();
});

test('force runs nothing on the nodes', async () => {
  const node = new FakeNode('m-k8s');
  const { halts, options, host } = rig(node);
  await shutDown(options, host, true);
  expect([node.commands, halts]).toEqual([[], [{ force: true }]]);
});

test('the first Ctrl+C keeps waiting, even if a wrapper repeats it, and the second one cuts the power', async () => {
  const node = new SlowNode('m-k8s');
  const { clock, halts, options, host, user } = rig(node);
  const result = shutDown(options, host);
  await node.isStopping();
  user.interrupt?.();
  user.interrupt?.();
  clock.advance(1_000);
  await nextTurn();
  expect(halts).toEqual([]);
  user.interrupt?.();
  expect([await result, halts]).toEqual([{ isForced: true, isInterrupted: true }, [{ force: true }]]);
});

test('an interrupted restart stops the cluster gracefully, and does not continue', async () => {
  const node = new SlowNode('m-k8s');
  const { halts, options, host, user } = rig(node);
  const result = shutDownFirst(options, host);
  await node.isStopping();
  user.interrupt?.();
  node.finish?.('stopped default/db');
  await expect(result).rejects.toThrow('interrupted; the cluster is stopped');
  expect(halts).toEqual([{ force: false }]);
});

test('nodes that hang or fail cause warnings, and the cluster still stops', async () => {
  const [hanging, failing] = [new SlowNode('m-k8s'), new FakeNode('w1-k8s', () => ({ code: 1, stderr: 'no runtime' }))];
  const { clock, halts, options, host, output } = rig(hanging, failing);
  const result = shutDown(options, host);
  await hanging.isStopping();
  await nextTurn();
  await nextTurn();
  clock.advance(120_000);
  await result;
  expect(halts).toHaveLength(1);
  expect(output()).toMatch(/pods of w1-k8s gracefully: .*no runtime.*pods of m-k8s gracefully: no response within/s);
});

test('a node of an earlier release gets a copy of this one', async () => {
  const node = new FakeNode('m-k8s', (command) => (command.startsWith('coxswain') ? { code: 2 } : undefined));
  const { options, host, output } = rig(node);
  await shutDown(options, host);
  const [[file, text] = []] = node.files;
  expect([text, node.commands.at(-1)]).toEqual(['this release', expect.stringContaining(`${file} internal stop-pods`)]);
  expect(output()).not.toContain('Warning');
});
